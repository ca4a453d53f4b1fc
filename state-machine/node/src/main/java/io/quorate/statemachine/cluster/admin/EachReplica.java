package io.quorate.statemachine.cluster.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Asks the members of a shard one after the other, as its leader knows them. Blocking. */
public record EachReplica(ClusterCalls calls, ShardId shard, Duration patience) {
    /** Answers by node; {@code {error}} for one that fails. */
    public Map<String, JsonNode> ask(String operation, Predicate<Role> asked) {
        Map<String, JsonNode> answers = new TreeMap<>();
        for (Peer peer : ClusterCalls.members(calls.leaderOrMaster(shard, calls.deadline()))) {
            if (asked.test(peer.role())) {
                answers.put(peer.id().node().value(), ask(operation, peer));
            }
        }
        return answers;
    }

    private JsonNode ask(String operation, Peer peer) {
        try {
            return calls.callLong(
                    peer,
                    operation,
                    ClusterCalls.none().put("shard", shard.value()),
                    System.nanoTime() + patience.toNanos());
        } catch (AdminException e) {
            Attempts.rethrowIfDenied(e);
            return ClusterCalls.none().put("error", e.getMessage());
        }
    }
}
