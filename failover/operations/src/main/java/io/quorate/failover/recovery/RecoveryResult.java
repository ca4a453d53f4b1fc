package io.quorate.failover.recovery;

import io.quorate.failover.recovery.plan.RecoveryPlan;
import io.quorate.failover.recovery.plan.ShardRecovery;
import io.quorate.topology.ShardId;
import io.quorate.topology.api.Stable;
import io.quorate.wal.log.Lsn;
import java.util.Map;

/**
 * What a recovery did.
 *
 * @param plan what it carried out
 * @param rebuilt the shards that began a new generation in this call, not in an interrupted one before it
 * @param failures why a shard is not done; the recovery may be repeated for these
 */
@Stable
public record RecoveryResult(RecoveryPlan plan, Map<ShardId, Rebuilt> rebuilt, Map<ShardId, String> failures) {
    /**
     * Where a shard's new generation begins.
     *
     * @param keptUpTo the last LSN that was kept; later ones are assigned again
     * @param unusedEntries consensus entries of a survivor that do not continue that log, whose replica is therefore set aside
     * @param orphanedFiles files of chunks that only lost entries named; they are in the nodes' {@code chunks/orphaned}
     */
    public record Rebuilt(Lsn keptUpTo, long unusedEntries, int orphanedFiles) {}

    public RecoveryResult {
        rebuilt = Map.copyOf(rebuilt);
        failures = Map.copyOf(failures);
    }

    /** Returns true if every shard serves without the lost nodes. */
    public boolean isComplete() {
        return failures.isEmpty()
                && plan.shards(ShardRecovery.Treatment.NO_SURVIVOR).isEmpty()
                && plan.shards(ShardRecovery.Treatment.DAMAGED).isEmpty();
    }
}
