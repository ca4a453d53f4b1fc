package io.quorate.statemachine.cluster.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.client.json.Json;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

/** Pins the JSON of the status reply. The fixture is the reply of a 0.2 node with a gossip shard and the metadata shard. */
class NodeStatusTest {
    private final ObjectNode reply;

    NodeStatusTest() throws IOException {
        try (InputStream in = NodeStatusTest.class.getResourceAsStream("status-0.2.json")) {
            reply = (ObjectNode) Json.MAPPER.readTree(in);
        }
    }

    private NodeStatus rewritten() throws IOException {
        NodeStatus status = AdminJson.read(reply, NodeStatus.class);
        reply.withObject("/shards/0").putNull("fork"); // 0.2 left it out for gossip, and reads both alike
        assertThat(Json.MAPPER.readTree(AdminJson.write(status).toString())).isEqualTo(reply);
        return status;
    }

    @Test
    void aReleasedReplyIsWrittenAsItWasRead() throws IOException {
        assertThat(rewritten().shards())
                .allMatch(ReplicaStatus::knowsMembers)
                .extracting(ReplicaStatus::leads)
                .containsExactly(false, true);
    }

    @Test
    void theFieldsThatAreUsuallyAbsentKeepTheirNames() throws IOException {
        reply.setAll((ObjectNode) Json.MAPPER.readTree("""
                {"dismissed": "a", "problem": "b", "unopened": {"s": "c"}, "others": ["h:1"], "metadataGeneration": 2,
                 "lowestGenerations": {"meta": 2}, "stale": ["d"], "lapses": [{"shard": "s", "kind": "archive", "text": "e"}],
                 "accessProblem": "f", "metadata": {"generation": 1, "lsn": 2, "nodes": [], "shards": [], "policy": {"enabled": true},
                   "routes": {"byName": {}}},
                 "setAside": [{"id": "s-0000000a", "node": "n1", "lastLsn": 1, "reason": "g", "unread": "",
                   "shard": {"name": "s", "generation": 1, "engine": "raft", "application": "kv"}}]}"""));
        reply.withObject("/shards/1").setAll((ObjectNode) Json.MAPPER.readTree("""
                {"stripes": "raid1:2", "guarded": true, "fenced": false, "standby": true, "fork": 0, "superseded": true, "leader": null,
                 "stripeParts": 4, "missingStripeParts": 1, "address": "h:1", "problem": "h",
                 "slots": [{"name": "a", "condition": "active", "confirmed": 1, "lagEntries": 2, "heldBytes": 3, "maxBytes": 4}]}"""));
        assertThat(rewritten().outOfService()).contains("a");
    }

    @Test
    void whatTheFirstReleaseLacksHasDefaultsAndUnknownFieldsAreIgnored() {
        reply.put("later", 1).remove("health");
        reply.withObject("/shards/1").remove(List.of("consensus", "comparesMembers"));
        NodeStatus status = AdminJson.read(reply, NodeStatus.class);
        assertThat(status.health()).isEmpty();
        assertThat(status.setAside()).isEmpty();
        assertThat(status.replica(ShardId.METADATA).orElseThrow())
                .returns("raft", ReplicaStatus::consensus)
                .returns(false, ReplicaStatus::comparesMembers);
    }
}
