package io.quorate.statemachine.cluster.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.cluster.status.ReplicaFitness;
import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.ReplicaProblem.Kind;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The shard has voters on the nodes 1 to 6 and a witness on node 7. Node 1 leads it. */
class LeaderChoiceTest {
    private static final ShardId SHARD = new ShardId("s");
    private static final long COMMITTED = 5000;

    private static Peer peer(int node) {
        return new Peer(
                new PeerId(new NodeId("n" + node), new Incarnation(node)),
                "127.0.0.1:" + node,
                node == 7 ? Role.WITNESS : Role.VOTER);
    }

    private static NodeStatus node(int node, long lag, Kind... problem) {
        String self = peer(node).id().toString();
        ObjectNode status = JsonNodeFactory.instance.objectNode();
        status.put("node", "n" + node)
                .put("peer", self)
                .put("address", peer(node).address());
        ObjectNode replica = status.putArray("shards").addObject();
        replica.put("shard", SHARD.value()).put("generation", 1).put("self", self);
        replica.put("leader", peer(1).id().toString()).put("leads", node == 1);
        replica.put("committedIndex", COMMITTED).put("appliedIndex", COMMITTED - lag);
        replica.set(
                "peers",
                AdminJson.write(IntStream.rangeClosed(1, 7)
                        .mapToObj(LeaderChoiceTest::peer)
                        .toList()));
        Stream.of(problem).forEach(kind -> replica.put("problem", "any text").put("problemKind", kind.name()));
        return AdminJson.read(status, NodeStatus.class);
    }

    private static RemainingVoters staying(NodeStatus... nodes) {
        return new RemainingVoters(
                SHARD,
                Stream.of(nodes)
                        .map(node -> new RemainingVoters.Voter(
                                peer(Integer.parseInt(node.node().value().substring(1))),
                                Optional.of(ReplicaFitness.of(node.shards().get(0), COMMITTED))))
                        .toList());
    }

    @Test
    void aBalanceMovesLeadersOnlyToFitVotersOutsideMaintenance() {
        List<NodeStatus> nodes = List.of(
                node(1, 0),
                node(2, 0),
                node(3, 0, Kind.DISK_FULL),
                node(4, 1001),
                node(5, 0, Kind.FAILED),
                node(6, 1, Kind.WARNING),
                node(7, 0));

        assertThat(LeaderSpread.led(nodes, Set.of(new NodeId("n2"))))
                .singleElement()
                .satisfies(led ->
                        assertThat(led.voters()).extracting(NodeId::value).containsExactly("n1", "n6"));
    }

    @Test
    void aLeavingLeaderPrefersRoomOnTheDiskAndThenTheSmallestLag() {
        assertThat(staying(node(2, 9), node(3, 0, Kind.DISK_FULL), node(4, 3), node(7, 0))
                        .heir())
                .isEqualTo(peer(4));
        assertThat(staying(node(2, 1001), node(3, 0, Kind.DISK_FULL), node(4, 0, Kind.FAILED))
                        .heir())
                .isEqualTo(peer(3));
        assertThatThrownBy(() -> staying(node(2, 1001), node(4, 0, Kind.DIVERGED), node(7, 0))
                        .heir())
                .hasMessageContaining("n2 is 1001 entries behind, n4 has a problem (any text)");
    }

    @Test
    void aDrainNeitherCountsNorChoosesAVoterThatHasYetToCatchUp() {
        ObjectNode json = AdminJson.write(node(3, 2));
        ((ObjectNode) json.at("/shards/0")).put("neededIndex", COMMITTED);
        RemainingVoters voters = staying(node(2, 9), AdminJson.read(json, NodeStatus.class));

        assertThat(voters.areQuorum()).isFalse();
        assertThat(voters.areSettling()).isTrue();
        assertThat(voters.heir()).isEqualTo(peer(2));
    }

    @Test
    void votersThatLagAreSettlingButFailedOnesAreNot() {
        assertThat(staying(node(2, 0), node(3, 1001)).areSettling()).isTrue();
        assertThat(staying(node(2, 0), node(3, 1001, Kind.FAILED)).areSettling())
                .isFalse();
        assertThat(staying(node(2, 0), node(3, 0, Kind.DISK_FULL)).areQuorum()).isTrue();
    }
}
