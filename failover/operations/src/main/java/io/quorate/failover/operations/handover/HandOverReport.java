package io.quorate.failover.operations.handover;

import io.quorate.topology.ShardId;
import java.util.List;
import java.util.Optional;

/**
 * A finished split or switchover.
 *
 * @param pauseMillis for how long no shard took the writes; empty if an earlier command stopped them
 * @param notes what is left for the operator to do
 */
public record HandOverReport(ShardId shard, List<ShardId> successors, Optional<Long> pauseMillis, List<String> notes) {
    public HandOverReport {
        successors = List.copyOf(successors);
        notes = List.copyOf(notes);
    }
}
