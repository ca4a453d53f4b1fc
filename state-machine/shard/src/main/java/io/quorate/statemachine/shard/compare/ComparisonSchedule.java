package io.quorate.statemachine.shard.compare;

import io.quorate.statemachine.shard.period.Periods;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;

/** Decides when a shard's states are compared in the background. Pure; used by one thread at a time. */
final class ComparisonSchedule {

    private final Periods periods;
    private long lastNanos;
    private boolean urgent = true;

    /** True between two ranges of one pass over the state. */
    private boolean continues;

    /** The applied index before the last pass, if that has found all replicas equal at this index in all its ranges. */
    private OptionalLong equalAt = OptionalLong.empty();

    ComparisonSchedule(Periods periods, long nowNanos) {
        this.periods = periods;
        lastNanos = nowNanos;
    }

    /** Returns the items in the order in which to compare them: the one whose last comparison is oldest comes first. */
    static <T> List<T> inTurn(Collection<T> items, Function<T, ComparisonSchedule> schedule) {
        List<T> ordered = new ArrayList<>(items);
        ordered.sort((a, b) -> Long.signum(schedule.apply(a).lastNanos - schedule.apply(b).lastNanos));
        return ordered;
    }

    boolean isDue(long nowNanos, long appliedIndex, boolean disputed) {
        Duration pause =
                equalAt.equals(OptionalLong.of(appliedIndex)) ? periods.idleComparison() : periods.comparison();
        return continues || nowNanos - lastNanos >= (urgent || disputed ? periods.urgentComparison() : pause).toNanos();
    }

    /**
     * Notes the comparison of one range.
     *
     * @param first true if it began at the first key
     * @param more true if it was compared, and another range follows
     */
    void finished(long nowNanos, long appliedIndex, boolean equal, boolean first, boolean more) {
        boolean equalBefore = first || continues && equalAt.equals(OptionalLong.of(appliedIndex));
        lastNanos = nowNanos;
        urgent = false;
        continues = more;
        equalAt = equal && equalBefore ? OptionalLong.of(appliedIndex) : OptionalLong.empty();
    }
}
