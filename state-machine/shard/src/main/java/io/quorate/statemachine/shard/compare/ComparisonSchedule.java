package io.quorate.statemachine.shard.compare;

import io.quorate.statemachine.shard.period.Periods;
import java.time.Duration;
import java.util.OptionalLong;

/** Decides when a shard's states are compared in the background. Pure; used by one thread at a time. */
final class ComparisonSchedule {

    private final Periods periods;
    private long lastNanos;
    private boolean urgent = true;

    /** The applied index before the last comparison, if that found all replicas equal. */
    private OptionalLong equalAt = OptionalLong.empty();

    ComparisonSchedule(Periods periods, long nowNanos) {
        this.periods = periods;
        lastNanos = nowNanos;
    }

    boolean isDue(long nowNanos, long appliedIndex, boolean disputed) {
        Duration pause =
                equalAt.equals(OptionalLong.of(appliedIndex)) ? periods.idleComparison() : periods.comparison();
        return nowNanos - lastNanos >= (urgent || disputed ? periods.urgentComparison() : pause).toNanos();
    }

    void finished(long nowNanos, long appliedIndex, boolean equal) {
        lastNanos = nowNanos;
        urgent = false;
        equalAt = equal ? OptionalLong.of(appliedIndex) : OptionalLong.empty();
    }
}
