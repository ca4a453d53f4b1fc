package io.quorate.failover.execute;

import io.quorate.failover.plan.FailoverAction.Kind;
import io.quorate.failover.plan.FailoverHold;
import io.quorate.failover.plan.PlannerActivity;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Counts the planner's work. It has a lock of its own, so that a reader never waits for a round of planning. Thread-safe. */
final class PlannerCounts {
    private final Map<FailoverHold.Cause, Long> holds = new EnumMap<>(FailoverHold.Cause.class);
    private final Map<Kind, Long> done = new EnumMap<>(Kind.class);
    private final Map<Kind, Long> failed = new EnumMap<>(Kind.class);
    private boolean active;
    private int running;

    /** Records the state after a round. */
    synchronized void update(boolean isActive, int workers, List<FailoverHold> current) {
        active = isActive;
        running = workers;
        holds.clear();
        if (isActive) {
            current.forEach(hold -> holds.merge(hold.cause(), 1L, Long::sum));
        }
    }

    synchronized void succeeded(Kind kind) {
        done.merge(kind, 1L, Long::sum);
    }

    synchronized void failed(Kind kind) {
        failed.merge(kind, 1L, Long::sum);
    }

    synchronized PlannerActivity snapshot() {
        return new PlannerActivity(active, running, holds, done, failed);
    }
}
