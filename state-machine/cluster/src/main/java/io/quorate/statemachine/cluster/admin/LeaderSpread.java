package io.quorate.statemachine.cluster.admin;

import io.quorate.statemachine.cluster.status.LeaderChoice;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.cluster.status.ReplicaFitness;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Which shards' leadership must move so that no node leads much more than others that could do it. Pure. */
public final class LeaderSpread {
    /**
     * A shard that has a leader.
     *
     * @param voters nodes that could lead it
     */
    public record Led(ShardId shard, NodeId leader, List<NodeId> voters) {
        private Led by(NodeId other) {
            return new Led(shard, other, voters);
        }
    }

    /** Leadership of a shard that goes from one node to another. */
    public record Move(ShardId shard, NodeId from, NodeId to) {}

    private LeaderSpread() {}

    /** Returns the shards that these nodes lead, each with the voters that are fit to lead it and not in maintenance. */
    public static List<Led> led(List<NodeStatus> nodes, Set<NodeId> inMaintenance) {
        Map<ShardId, List<ReplicaStatus>> replicas = nodes.stream()
                .flatMap(node -> node.shards().stream())
                .filter(replica -> !replica.superseded())
                .collect(Collectors.groupingBy(ReplicaStatus::shard));
        return nodes.stream()
                .flatMap(node -> node.shards().stream())
                .filter(replica -> replica.leads() && !replica.superseded())
                .map(leader -> new Led(
                        leader.shard(), leader.node(), successors(leader, replicas.get(leader.shard()), inMaintenance)))
                .toList();
    }

    private static List<NodeId> successors(
            ReplicaStatus leader, List<ReplicaStatus> replicas, Set<NodeId> inMaintenance) {
        return LeaderChoice.voluntary(leader.peers().stream()
                .flatMap(peer -> replicas.stream()
                        .filter(replica -> replica.self().equals(peer.id()))
                        .map(ReplicaFitness::of)
                        .map(fitness -> new LeaderChoice.Contender(
                                peer.id().node(),
                                peer.role(),
                                fitness.grade(),
                                inMaintenance.contains(peer.id().node()),
                                fitness.lagEntries()))));
    }

    /**
     * Moves shards one by one, each to the voter that leads the fewest, while that one leads at least two fewer than the leader: so it
     * ends, since the sum of the squares falls each time. Names each shard once, with where it ends.
     */
    public static List<Move> moves(Collection<Led> shards) {
        Map<NodeId, Integer> leads = new HashMap<>();
        shards.forEach(shard -> leads.merge(shard.leader(), 1, Integer::sum));
        List<Led> now = new ArrayList<>(shards);
        boolean moved = true;
        while (moved) {
            moved = false;
            for (int i = 0; i < now.size(); i++) {
                Led shard = now.get(i);
                Optional<NodeId> better = shard.voters().stream()
                        .min(Comparator.comparing((NodeId node) -> leads.getOrDefault(node, 0))
                                .thenComparing(node -> node))
                        .filter(node -> leads.getOrDefault(node, 0) + 2 <= leads.get(shard.leader()));
                if (better.isPresent()) {
                    leads.merge(shard.leader(), -1, Integer::sum);
                    leads.merge(better.get(), 1, Integer::sum);
                    now.set(i, shard.by(better.get()));
                    moved = true;
                }
            }
        }
        return changes(List.copyOf(shards), now);
    }

    private static List<Move> changes(List<Led> before, List<Led> after) {
        List<Move> moves = new ArrayList<>();
        for (int i = 0; i < before.size(); i++) {
            Led shard = before.get(i);
            if (!shard.leader().equals(after.get(i).leader())) {
                moves.add(new Move(shard.shard(), shard.leader(), after.get(i).leader()));
            }
        }
        return moves;
    }
}
