package io.quorate.tests.sequences;

import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.topology.Role;
import java.util.Collections;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** What a node reports of one of its replicas. Members are peer ids. */
record SeenReplica(
        long generation, String engine, boolean leads, boolean standby, List<String> members, int voters, long lsn) {
    static SeenReplica of(JsonNode json) {
        return new SeenReplica(
                json.path("generation").asLong(),
                DescriptorJson.readConsensus(json.path("descriptor")).engine(),
                json.path("leads").asBoolean(),
                json.path("standby").asBoolean(),
                json.path("peers").findValuesAsString("id"),
                votersAmong(json.path("peers")),
                json.path("appliedLsn").asLong());
    }

    static int votersAmong(JsonNode peers) {
        return Collections.frequency(peers.findValuesAsString("role"), Role.VOTER.name());
    }

    boolean isGossip() {
        return engine.equals("gossip");
    }
}
