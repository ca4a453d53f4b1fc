package io.quorate.statemachine.store.health;

import java.util.concurrent.atomic.AtomicInteger;

/** Counts the checks since a replica's last event, and reports the first event after a quiet time. Thread-safe. */
public final class Activity {
    private static final int QUIET_CHECKS = 5;

    private final AtomicInteger checks = new AtomicInteger();
    private volatile Runnable onWake = () -> {};
    private volatile Runnable onWork = () -> {};

    /** @param listener must not block or call the replica */
    public void onWake(Runnable listener) {
        onWake = listener;
    }

    /** Notes an event. On a busy replica, that costs one volatile read. */
    public void note() {
        if (checks.get() != 0 && checks.getAndSet(0) == QUIET_CHECKS) {
            onWake.run();
        }
    }

    /** @param listener must be cheap, and must not block or call the replica */
    public void onWork(Runnable listener) {
        onWork = listener;
    }

    /** Notes an event that may have a deadline, or may use the disk. */
    public void noteWork() {
        note();
        onWork.run();
    }

    /** Counts a check, and returns {@link #isQuiet}. */
    public boolean check() {
        return checks.updateAndGet(before -> Math.min(QUIET_CHECKS, before + 1)) == QUIET_CHECKS;
    }

    public boolean isQuiet() {
        return checks.get() == QUIET_CHECKS;
    }
}
