package io.quorate.failover.plan;

import io.quorate.topology.NodeId;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import java.util.Map;
import java.util.Set;

/**
 * Permits the planner to begin one move.
 *
 * @param byOperator true if a command asks for it, which works while failover is disabled
 * @param space what each node has reported; a node without a report neither gives nor receives a replica
 * @param barred the places that no move may fill
 */
public record RebalanceOrder(boolean byOperator, Map<PeerId, Space> space, Set<Place> barred) {

    /** @param spareBytes how much a node can take without coming near its disk reserve */
    public record Space(long spareBytes, Map<String, Long> shardBytes) {}

    /** A replica that a node has or could have. */
    public record Place(ShardId shard, NodeId node) {}

    public RebalanceOrder {
        space = Map.copyOf(space);
        barred = Set.copyOf(barred);
    }

    /** Returns the size of a shard's largest replica. */
    public long sizeOf(ShardId shard) {
        return space.values().stream()
                .mapToLong(node -> node.shardBytes().getOrDefault(shard.value(), 0L))
                .max()
                .orElse(0);
    }
}
