package io.quorate.statemachine.shard.compare;

import java.time.Duration;
import java.util.OptionalLong;

/** Decides when a shard's states are compared in the background. Pure; used by one thread at a time. */
final class ComparisonSchedule {
    private static final Duration SOON = Duration.ofMinutes(1);
    private static final Duration CHANGED = Duration.ofMinutes(10);
    private static final Duration UNCHANGED = Duration.ofDays(1);

    private long lastNanos;
    private boolean urgent = true;

    /** The applied index before the last comparison, if that found all replicas equal. */
    private OptionalLong equalAt = OptionalLong.empty();

    ComparisonSchedule(long nowNanos) {
        lastNanos = nowNanos;
    }

    boolean isDue(long nowNanos, long appliedIndex, boolean disputed) {
        Duration pause = equalAt.equals(OptionalLong.of(appliedIndex)) ? UNCHANGED : CHANGED;
        return nowNanos - lastNanos >= (urgent || disputed ? SOON : pause).toNanos();
    }

    void finished(long nowNanos, long appliedIndex, boolean equal) {
        lastNanos = nowNanos;
        urgent = false;
        equalAt = equal ? OptionalLong.of(appliedIndex) : OptionalLong.empty();
    }
}
