package io.quorate.statemachine.cluster.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

class PlacementTest {
    private static final ClusterId CLUSTER = new ClusterId(UUID.randomUUID());

    private static List<NodeId> nodes(int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(node -> new NodeId("n" + node))
                .toList();
    }

    private static ShardDescriptor shard(int number, List<NodeId> members) {
        List<Peer> peers = members.stream()
                .map(node -> new Peer(new PeerId(node, new Incarnation(1)), "127.0.0.1:1", Role.VOTER))
                .toList();
        return new ShardDescriptor(CLUSTER, new ShardId("s" + number), Generation.FIRST, "kv", peers);
    }

    private static List<ShardDescriptor> placed(int shards, List<NodeId> nodes, int replicas) {
        List<ShardDescriptor> all = new ArrayList<>();
        for (int number = 0; number < shards; number++) {
            all.add(shard(number, placement(all, node -> "").choose(new ShardId("s" + number), nodes, replicas)));
        }
        return all;
    }

    /** Between the node that has the most and the one that has the fewest. */
    private static long spread(
            List<ShardDescriptor> shards, List<NodeId> nodes, Function<ShardDescriptor, Collection<Peer>> counted) {
        Map<NodeId, Long> counts = shards.stream()
                .flatMap(shard -> counted.apply(shard).stream())
                .collect(Collectors.groupingBy(peer -> peer.id().node(), Collectors.counting()));
        List<Long> sorted = nodes.stream()
                .map(node -> counts.getOrDefault(node, 0L))
                .sorted()
                .toList();
        return sorted.get(sorted.size() - 1) - sorted.get(0);
    }

    @Property
    void replicasAreSpreadEvenlyAndLeadersNearly(
            @ForAll @IntRange(max = 60) int shards,
            @ForAll @IntRange(min = 1, max = 7) int nodes,
            @ForAll @IntRange(min = 1, max = 5) int replicas) {
        List<NodeId> names = nodes(nodes);
        List<ShardDescriptor> placed = placed(shards, names, replicas);
        assertThat(placed).allSatisfy(shard -> assertThat(shard.peers()).hasSize(Math.min(nodes, replicas)));
        assertThat(spread(placed, names, ShardDescriptor::peers)).isLessThanOrEqualTo(1);
        assertThat(spread(placed, names, shard -> shard.peers().subList(0, 1)))
                .isLessThanOrEqualTo(nodes <= replicas ? 1 : 2);
    }

    @Property
    void aShardIsInAsManyZonesAsItCanBe(
            @ForAll @IntRange(max = 20) int shards,
            @ForAll @IntRange(min = 1, max = 9) int nodes,
            @ForAll @IntRange(min = 1, max = 5) int replicas,
            @ForAll @IntRange(min = 1, max = 4) int zones) {
        Function<NodeId, String> zone =
                node -> "z" + Integer.parseInt(node.value().substring(1)) % zones;
        List<ShardDescriptor> all = new ArrayList<>();
        for (int number = 0; number < shards; number++) {
            List<NodeId> chosen = placement(all, zone).choose(new ShardId("s" + number), nodes(nodes), replicas);
            assertThat(chosen.stream().map(zone).distinct().count())
                    .isEqualTo(Math.min(Math.min(nodes, replicas), Math.min(nodes, zones)));
            all.add(shard(number, chosen));
        }
    }

    @Test
    void datacentresComeBeforeZones() {
        Map<NodeId, String> zones = Map.of(
                new NodeId("n1"), "east/a",
                new NodeId("n2"), "east/b",
                new NodeId("n3"), "east/c",
                new NodeId("n4"), "west/a",
                new NodeId("n5"), "west/a",
                new NodeId("n6"), "west/b");
        List<NodeId> chosen = placement(List.of(), zones::get).choose(new ShardId("s"), nodes(6), 4);
        assertThat(chosen)
                .containsExactlyInAnyOrder(new NodeId("n1"), new NodeId("n2"), new NodeId("n4"), new NodeId("n6"));
    }

    @Test
    void shardsThatAreMadeAtTheSameTimeAreLedByDifferentNodes() {
        Placement nothingYet = placement(List.of(), node -> "");
        assertThat(IntStream.range(0, 30)
                        .mapToObj(number -> nothingYet
                                .choose(new ShardId("s" + number), nodes(3), 3)
                                .get(0))
                        .distinct())
                .hasSize(3);
    }

    private static Placement placement(List<ShardDescriptor> shards, Function<NodeId, String> zone) {
        Placement.Counts counts = new Placement.Counts();
        shards.forEach(counts::add);
        return new Placement(counts, zone);
    }
}
