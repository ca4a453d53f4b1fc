package io.quorate.tests.kit;

import io.quorate.topology.api.Stable;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;

/**
 * A timer whose command was applied.
 *
 * @param timestampMillis the cluster time of its entry
 * @param result what the application answered, which no client sees on a real shard
 */
@Stable
public record FiredTimer(long timestampMillis, Bytes command, ApplyResult result) {
    @Override
    public String toString() {
        return GuardedApplication.describe(command) + " at " + timestampMillis + ": "
                + (result.refused() ? "refusal " : "") + GuardedApplication.describe(result.value());
    }
}
