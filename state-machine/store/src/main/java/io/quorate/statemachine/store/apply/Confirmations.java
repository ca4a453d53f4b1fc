package io.quorate.statemachine.store.apply;

import io.quorate.statemachine.store.replica.outcome.OutcomeCheck;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Waits for a replica's outcomes to be confirmed. */
public final class Confirmations {
    private static final long POLL_NANOS = 2_000_000;

    private Confirmations() {}

    /**
     * Returns when the outcomes up to an entry are confirmed, the time has passed, or the thread is interrupted.
     *
     * @return false if the replica differs
     */
    public static boolean await(OutcomeCheck outcomes, long lsn, Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (outcomes.isUndecided(lsn)
                && deadline - System.nanoTime() > 0
                && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(POLL_NANOS);
        }
        return outcomes.difference().isEmpty();
    }
}
