package io.quorate.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.server.api.ApiViews.MemberHealthView;
import io.quorate.server.api.ApiViews.RebuildKind;
import io.quorate.server.api.ApiViews.RebuildView;
import io.quorate.server.api.ApiViews.TopologyView;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.status.Census;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.cluster.verdict.ClusterStatus;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Statuses without metadata, as nodes of an older version give them. */
class TopologyAssemblyTest {
    private final Map<String, JsonNode> replies = new HashMap<>();
    private final List<Census.Silent> silent = new ArrayList<>();

    private static PeerId peer(int node) {
        return new PeerId(new NodeId("n" + node), new Incarnation(node));
    }

    private ObjectNode replica(int node, int leader, long epoch) {
        ObjectNode status = DescriptorJson.object()
                .put("node", "n" + node)
                .put("address", "n" + node + ":1")
                .put("peer", peer(node).toString())
                .put("cluster", new UUID(1, 1).toString());
        replies.put("n" + node + ":1", status);
        ObjectNode replica = status.putArray("shards")
                .addObject()
                .put("shard", "meta")
                .put("generation", 1)
                .put("self", peer(node).toString())
                .put("leader", peer(leader).toString())
                .put("leads", node == leader)
                .put("epoch", epoch)
                .put("appliedIndex", 9000)
                .put("committedIndex", 9000);
        for (int member = 1; member <= 3; member++) {
            replica.withArray("/peers").add(AdminJson.write(new Peer(peer(member), "n" + member + ":1", Role.VOTER)));
        }
        return replica;
    }

    private TopologyView topology() {
        Map<String, NodeStatus> answers = new HashMap<>();
        replies.forEach((address, json) -> answers.put(address, AdminJson.read(json, NodeStatus.class)));
        ClusterStatus status =
                ClusterStatus.ofCopiedLists(new Census(answers, silent, Optional.empty(), Optional.empty()));
        return new TopologyAssembly(status, Optional.empty(), answers, List.of(), Optional.empty())
                .assemble(new ClusterId(new UUID(1, 1)), new NodeId("n1"), Optional.empty(), List.of(), List.of());
    }

    @Test
    void aDeposedLeaderIsNotShownAsLeaderAndItsLagCountsFromTheNewOne() {
        replica(1, 1, 4).put("appliedIndex", 8990).put("committedIndex", 8990);
        replica(2, 2, 5);
        silent.add(new Census.Silent("n3:1", "connection refused", false, Optional.empty(), false, false));

        TopologyView topology = topology();
        assertThat(topology.metadataLeader()).isEqualTo("n2");
        assertThat(topology.shards().get(0).replicas())
                .extracting(MemberHealthView::lagEntries)
                .containsExactly(10L, 0L, null);
        assertThat(topology.health().problems()).containsExactly("node n3: connection refused");
        assertThat(topology.health().state()).isEqualTo(ClusterStatus.State.DEGRADED);
    }

    @ParameterizedTest
    @CsvSource({"messages_refused, DEGRADED, 0", "time_ahead, HEALTHY, 1"})
    void aFindingOfAShardDecidesItsStateByItsSeverity(String code, ClusterStatus.State state, long healthy) {
        IntStream.rangeClosed(1, 3).forEach(node -> replica(node, 1, 1));
        ((ObjectNode) replies.get("n1:1"))
                .putArray("findings")
                .addObject()
                .put("code", code)
                .put("shard", "meta")
                .put("message", "the finding");

        TopologyView topology = topology();
        assertThat(topology.health().state()).isEqualTo(state);
        assertThat(topology.health().shardsHealthy()).isEqualTo(healthy);
        assertThat(topology.shards().getFirst().state()).isEqualTo(state);
        assertThat(topology.shards().getFirst().problems())
                .isEqualTo(healthy == 1 ? List.of() : List.of("the finding"));
    }

    @Test
    void fewerThanThreeVotersOfTheMetadataAreANotice() {
        List<ObjectNode> replicas = List.of(replica(1, 1, 1), replica(2, 1, 1), replica(3, 1, 1));
        assertThat(topology().health().findings()).isEmpty();

        replicas.forEach(replica -> replica.withArray("/peers").remove(2));
        replies.remove("n3:1");
        assertThat(topology().health().state()).isEqualTo(ClusterStatus.State.HEALTHY);
        assertThat(topology().health().findings()).singleElement().satisfies(finding -> {
            assertThat(finding.code()).isEqualTo("metadata_voters_few");
            assertThat(finding.shard()).isEqualTo("meta");
            assertThat(finding.message()).contains("2 voters");
        });
    }

    @Test
    void rebuildsShowTheirProgressAndTheirReplicasAreNoSuccessors() {
        replica(1, 1, 1).put("stripeParts", 12).put("missingStripeParts", 2);
        replica(2, 1, 1).put("appliedIndex", 3000);
        replica(3, 1, 1).put("appliedIndex", -1).put("receivedBytes", 4096);

        assertThat(topology().rebuilds())
                .containsExactly(
                        new RebuildView("meta", null, RebuildKind.STRIPES, 10, 12L),
                        new RebuildView("meta", "n2", RebuildKind.LOG, 3000, 9000L),
                        new RebuildView("meta", "n3", RebuildKind.CHECKPOINT, 4096, null));
        assertThatThrownBy(() -> ReplicationApi.successor(topology(), ShardId.METADATA))
                .hasMessageContaining("no other voter");
    }

    @Test
    void anArchiveStaysVisibleWhileItsShardHasNoLeader() {
        replica(2, 1, 1).put("appliedIndex", 8000);
        replica(3, 1, 1)
                .putArray("slots")
                .addObject()
                .put("name", "archive")
                .put("condition", "active")
                .put("lagEntries", 7)
                .put("target", "archive:/backup");

        assertThat(topology().standbys()).singleElement().satisfies(archive -> {
            assertThat(archive.target()).isEqualTo("archive:/backup");
            assertThat(archive.lagEntries()).isEqualTo(7);
            assertThat(archive.problem()).contains("no leader");
        });
    }
}
