package io.quorate.failover.plan;

import io.quorate.topology.NodeId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.topology.Zones;
import io.quorate.topology.plan.ReplacementCandidate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Chooses moves that even out the nodes' loads. Each move lowers the sum, over all nodes, of the squared number of replicas and the squared
 * size in average shards, so the moves come to an end. No move spreads a shard's voters over zones less well. Pure; owned by one thread.
 */
final class ReplicaSpread {

    /** Shards that are much smaller than this are balanced by their number alone. */
    private static final long MIN_UNIT_BYTES = 32 << 20;

    /** A move must gain more than these margins, so that small changes of size do not send a replica back. */
    private static final double MARGIN = 0.5;

    private static final double SIZE_MARGIN = 0.2;

    /** @param spareBytes negative if it can take no replica */
    record Node(NodeId id, String zone, boolean takesPart, long spareBytes) {}

    /** @param barred the nodes to which it must not move */
    record Shard(ShardId id, long sizeBytes, Map<NodeId, Role> members, boolean movable, Set<NodeId> barred) {}

    private static final class Load {
        private final Node node;
        private int replicas;
        private long bytes;
        private long incomingBytes;

        Load(Node node) {
            this.node = node;
        }

        void add(Shard shard, int count) {
            replicas += count;
            bytes += count * shard.sizeBytes;
        }
    }

    private record Option(Shard shard, Load from, Load to, boolean improvesZones) {

        boolean fits() {
            return ReplacementCandidate.hasRoom(to.node.spareBytes, to.incomingBytes + shard.sizeBytes);
        }
    }

    private final Map<NodeId, Load> loads = new TreeMap<>();
    private final Map<ShardId, List<Option>> options = new TreeMap<>();
    private final double unitBytes;

    ReplicaSpread(List<Node> nodes, List<Shard> shards) {
        nodes.forEach(node -> loads.put(node.id, new Load(node)));
        unitBytes = Math.max(
                MIN_UNIT_BYTES,
                shards.stream().mapToLong(Shard::sizeBytes).average().orElse(0));
        for (Shard shard : shards) {
            shard.members.forEach((node, role) -> loads.computeIfAbsent(
                            node, unlisted -> new Load(new Node(node, "", false, 0)))
                    .add(shard, role.holdsData() ? 1 : 0));
            options.put(shard.id, shard.movable ? optionsOf(shard) : List.of());
        }
    }

    private List<Option> optionsOf(Shard shard) {
        List<Option> found = new ArrayList<>();
        for (Load from : loads.values()) {
            if (!from.node.takesPart || shard.members.get(from.node.id) != Role.VOTER) {
                continue;
            }
            List<String> staying = shard.members.keySet().stream()
                    .filter(node -> shard.members.get(node).votes() && !node.equals(from.node.id))
                    .map(node -> loads.get(node).node.zone)
                    .toList();
            Comparator<String> crowding = Zones.apartFrom(staying, zone -> zone);
            for (Load to : loads.values()) {
                int change = crowding.compare(to.node.zone, from.node.zone);
                if (change <= 0
                        && to.node.takesPart
                        && !shard.members.containsKey(to.node.id)
                        && !shard.barred.contains(to.node.id)) {
                    found.add(new Option(shard, from, to, change < 0));
                }
            }
        }
        return found;
    }

    private double gain(Option option) {
        double size = option.shard.sizeBytes / unitBytes;
        double gap = (option.from.bytes - option.to.bytes) / unitBytes;
        return option.from.replicas - option.to.replicas - 1 + size * (gap - size) - MARGIN - SIZE_MARGIN * size * size;
    }

    private Stream<Option> gainful() {
        return options.values().stream().flatMap(List::stream).filter(option -> gain(option) > 0);
    }

    /** Returns the best move, and counts it as made. */
    Optional<ReplicaMove> next() {
        return gainful()
                .filter(Option::fits)
                .max(Comparator.comparing(Option::improvesZones).thenComparingDouble(this::gain))
                .map(this::make);
    }

    private ReplicaMove make(Option option) {
        Shard shard = option.shard;
        option.from.add(shard, -1);
        option.to.add(shard, 1);
        option.to.incomingBytes += shard.sizeBytes;
        Map<NodeId, Role> members = new HashMap<>(shard.members);
        members.put(option.to.node.id, members.remove(option.from.node.id));
        options.put(shard.id, optionsOf(new Shard(shard.id, shard.sizeBytes, members, true, shard.barred)));
        return new ReplicaMove(shard.id, option.from.node.id, option.to.node.id, shard.sizeBytes);
    }

    /** Returns all remaining moves in their order, and counts them as made. */
    List<ReplicaMove> all() {
        List<ReplicaMove> moves = new ArrayList<>();
        for (Optional<ReplicaMove> move = next(); move.isPresent(); move = next()) {
            moves.add(move.get());
        }
        return moves;
    }

    /** Returns the nodes that would receive a replica if they had room. */
    List<NodeId> shortOfRoom() {
        return gainful()
                .filter(option -> !option.fits())
                .map(option -> option.to.node.id)
                .distinct()
                .sorted()
                .toList();
    }
}
