package io.quorate.wal.log;

import java.util.Objects;
import java.util.UUID;

/**
 * Identifies one period of leadership of a shard. The epoch alone does not, because epochs start again in a shard that is recovered,
 * restored, promoted or created again.
 *
 * <p>To fence another system, compare the timeline first and then the epoch: a later leader has the higher pair. That order does not hold
 * for a shard that was created again or restored, or between two copies of a log that both continue.
 *
 * @param group the consensus group, which differs for each cluster, shard and generation
 * @param timeline from 1; a recovery or a promotion adds 1
 * @param epoch the leader's epoch in that group, which its entries have as {@link LogEntry#epoch}
 */
public record FencingToken(UUID group, int timeline, long epoch) {
    public FencingToken {
        Objects.requireNonNull(group, "group");
    }

    @Override
    public String toString() {
        return "epoch " + epoch + " of timeline " + timeline + " in group " + group;
    }
}
