package io.quorate.wal.log;

import io.quorate.topology.api.Stable;
import java.util.Objects;
import java.util.UUID;

/**
 * Identifies one period of leadership of a shard.
 *
 * <p>To fence another system, compare the epochs. From feature level 10 on, a later leader has the higher one, also after a restore,
 * recovery, promotion or split. Below that level, these start the epochs again: compare the timeline first, which may fall in a restore.
 * Neither order holds for a shard that was created again empty.
 *
 * @param group the consensus group, which differs for each cluster, shard and generation
 * @param timeline from 1; a recovery or a promotion adds 1
 * @param epoch the leader's epoch, which its entries have as {@link LogEntry#epoch}
 */
@Stable
public record FencingToken(UUID group, int timeline, long epoch) {
    public FencingToken {
        Objects.requireNonNull(group, "group");
    }

    @Override
    public String toString() {
        return "epoch " + epoch + " of timeline " + timeline + " in group " + group;
    }
}
