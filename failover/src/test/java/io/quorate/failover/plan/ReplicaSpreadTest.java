package io.quorate.failover.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.failover.plan.ReplicaSpread.Node;
import io.quorate.failover.plan.ReplicaSpread.Shard;
import io.quorate.topology.NodeId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReplicaSpreadTest {

    private static final long GIB = 1L << 30;

    private final List<Node> nodes = new ArrayList<>();
    private final List<Shard> shards = new ArrayList<>();

    private void addNodes(long spareBytes, String... zones) {
        for (String zone : zones) {
            nodes.add(new Node(new NodeId("n" + nodes.size()), zone, true, spareBytes));
        }
    }

    private void addShards(int count, long sizeBytes, int... voters) {
        for (int i = 0; i < count; i++) {
            Map<NodeId, Role> members = new HashMap<>();
            IntStream.of(voters).forEach(node -> members.put(nodes.get(node).id(), Role.VOTER));
            shards.add(new Shard(new ShardId("s" + shards.size()), sizeBytes, members, true, Set.of()));
        }
    }

    private int balance() {
        List<ReplicaMove> moves = new ReplicaSpread(nodes, shards).all();
        for (ReplicaMove move : moves) {
            Map<NodeId, Role> members = shards.get(
                            Integer.parseInt(move.shard().value().substring(1)))
                    .members();
            assertThat(members.remove(move.from())).isEqualTo(Role.VOTER);
            assertThat(members.put(move.to(), Role.VOTER)).isNull();
        }
        assertThat(new ReplicaSpread(nodes, shards).all()).as("a second run").isEmpty();
        return moves.size();
    }

    private List<Long> perNode(ToLongFunction<Shard> measure) {
        return nodes.stream()
                .map(node -> shards.stream()
                        .filter(shard -> shard.members().containsKey(node.id()))
                        .mapToLong(measure)
                        .sum())
                .toList();
    }

    @Test
    void threeNodesGrowToFiveWithTheFewestMoves() {
        addNodes(1000 * GIB, "", "", "", "", "");
        addShards(50, GIB, 0, 1, 2);
        assertThat(balance()).isEqualTo(60);
        assertThat(perNode(shard -> 1)).containsOnly(30L);
    }

    @Test
    void nodesWithEqualCountsExchangeLargeShardsForSmallOnes() {
        addNodes(1000 * GIB, "", "");
        addShards(4, 10 * GIB, 0);
        addShards(4, 0, 1);
        balance();
        assertThat(perNode(shard -> 1)).containsOnly(4L);
        assertThat(perNode(Shard::sizeBytes)).containsOnly(20 * GIB);
    }

    @Test
    void zonesComeBeforeBalance() {
        addNodes(GIB, "a", "b", "c", "a", "a");
        addShards(6, 0, 0, 1, 2);
        balance();
        assertThat(perNode(shard -> 1)).containsExactly(2L, 6L, 6L, 2L, 2L);
    }

    @Test
    void everyShardReachesANewZoneBeforeOneGetsASecondVoterThere() {
        addNodes(GIB, "a", "a", "a", "b", "b");
        addShards(5, 0, 0, 1, 2);
        balance();
        assertThat(shards)
                .allMatch(shard -> shard.members().containsKey(new NodeId("n3"))
                        || shard.members().containsKey(new NodeId("n4")));
    }

    @Test
    void aNodeReceivesOnlyWhatItHasRoomFor() {
        addNodes(3 * GIB, "", "");
        addShards(6, GIB, 0);
        ReplicaSpread spread = new ReplicaSpread(nodes, shards);
        assertThat(spread.all()).hasSize(1);
        assertThat(spread.shortOfRoom()).containsExactly(new NodeId("n1"));
    }
}
