package io.quorate.statemachine.cluster.controller;

import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.topology.Zones;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Function;

/**
 * Which nodes a new shard goes to: in as many datacentres, and then zones, as there are, those with the fewest replicas, and first the one that leads the fewest at
 * first. Pure.
 */
final class Placement {
    private final Map<NodeId, Integer> replicas;
    private final Map<NodeId, Integer> firsts;
    private final Function<NodeId, String> zone;

    /** How many replicas each node has, and of how many shards it is the first member. */
    static final class Counts {
        private final Map<NodeId, Integer> replicas = new HashMap<>();
        private final Map<NodeId, Integer> firsts = new HashMap<>();

        void add(ShardDescriptor shard) {
            firsts.merge(shard.peers().get(0).id().node(), 1, Integer::sum);
            for (Peer peer : shard.peers()) {
                replicas.merge(peer.id().node(), 1, Integer::sum);
            }
        }
    }

    /** @param zone of a node */
    Placement(Counts counts, Function<NodeId, String> zone) {
        this.replicas = Map.copyOf(counts.replicas);
        this.firsts = Map.copyOf(counts.firsts);
        this.zone = zone;
    }

    /** Names as many of the nodes as are wanted, or all; the first is to lead. Of equals, shards that are made at a time choose others. */
    List<NodeId> choose(ShardId shard, Collection<NodeId> nodes, int wanted) {
        List<NodeId> left = new ArrayList<>(nodes);
        List<NodeId> chosen = new ArrayList<>();
        while (chosen.size() < wanted && !left.isEmpty()) {
            NodeId next = left.stream()
                    .min(Zones.apartFrom(chosen, zone)
                            .thenComparing(node -> replicas.getOrDefault(node, 0))
                            .thenComparing(node -> node))
                    .orElseThrow();
            chosen.add(next);
            left.remove(next);
        }
        chosen.stream()
                .min(Comparator.comparing((NodeId node) -> firsts.getOrDefault(node, 0))
                        .thenComparing(node -> drawn(shard, node)))
                .ifPresent(first -> {
                    chosen.remove(first);
                    chosen.add(0, first);
                });
        return chosen;
    }

    private static int drawn(ShardId shard, NodeId node) {
        return new SplittableRandom(Objects.hash(shard, node)).nextInt();
    }
}
