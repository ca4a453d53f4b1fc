package io.quorate.statemachine.node.lineage.core;

import io.quorate.topology.ShardId;
import io.quorate.wal.ship.LogHistory;
import java.util.Optional;
import java.util.UUID;

/**
 * Names a {@link Family} within one cluster.
 *
 * @param root the group that began the log, which every copy of it has as its first timeline
 */
public record FamilyKey(ShardId shard, UUID root) {
    /** Returns nothing for a standby that is still empty. */
    public static Optional<FamilyKey> of(ShardId shard, LogHistory history) {
        return history.life() == 0
                ? Optional.empty()
                : Optional.of(new FamilyKey(shard, history.lives().get(0).group()));
    }
}
