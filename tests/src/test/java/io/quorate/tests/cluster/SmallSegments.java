package io.quorate.tests.cluster;

import io.quorate.statemachine.raft.BatchLimits;
import io.quorate.statemachine.raft.RatisSettings;
import java.time.Duration;

/** A Raft log of small segments, of which a short test fills many, and few stay in memory. */
public final class SmallSegments {
    private SmallSegments() {}

    /** @param keptEntries behind the last checkpoint; or as many as have {@code keptBytes}, whatever is less */
    public static RatisSettings keeping(int keptEntries, long keptBytes) {
        return new RatisSettings(
                Duration.ofSeconds(1),
                Duration.ofSeconds(2),
                128 << 10,
                256 << 10,
                128 << 10,
                256 << 10,
                keptEntries,
                keptBytes,
                new BatchLimits(16 << 10, 16 << 10, 64, 4, 4096, 4 << 20),
                RatisSettings.lan().sendDelay());
    }
}
