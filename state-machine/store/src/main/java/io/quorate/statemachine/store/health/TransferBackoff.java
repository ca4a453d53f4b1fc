package io.quorate.statemachine.store.health;

import io.quorate.wal.retry.Backoff;
import java.time.Duration;
import java.util.Optional;

/**
 * The failed checkpoint transfers to one follower. Ratis starts the next transfer at once, so a lasting fault would fill the network
 * and the log. Time enters as an argument. Thread-safe.
 *
 * <p>Only failures towards a follower that answers heartbeats count. A follower that is down is no fault of the leader, and must not
 * wait long for its checkpoint when it returns.
 */
public final class TransferBackoff {
    private static final String PROBLEM = "the checkpoint transfer to ";

    /** A restart of the follower can explain fewer failures. */
    private static final int REPORTED_FAILURES = 3;

    private static final Backoff PAUSES = Backoff.inNanos(Duration.ofMillis(500), Duration.ofSeconds(30));

    private final String follower;
    private int failures;
    private boolean paused;
    private long resumeNanos;
    private Optional<String> problem = Optional.empty();

    public TransferBackoff(String follower) {
        this.follower = follower;
    }

    /** Returns whether a transfer may start now. */
    public synchronized boolean isDue(long nowNanos) {
        return !paused || nowNanos - resumeNanos >= 0;
    }

    /**
     * Records a failure.
     *
     * @param answers whether the follower has answered anything since the previous failure
     */
    public synchronized void failed(long nowNanos, boolean answers, String cause) {
        long pauseNanos = PAUSES.first();
        problem = Optional.empty();
        if (answers) {
            pauseNanos = PAUSES.pause(failures);
            failures++;
            if (failures >= REPORTED_FAILURES) {
                problem = Optional.of(
                        PROBLEM + follower + " failed " + failures + " times in a row and is retried: " + cause);
            }
        }
        paused = true;
        resumeNanos = nowNanos + pauseNanos;
    }

    /** Forgets all failures: the follower has the checkpoint, or no longer needs one. */
    public synchronized void reset() {
        failures = 0;
        paused = false;
        problem = Optional.empty();
    }

    /** Describes a transfer that keeps failing. */
    public synchronized Optional<String> problem() {
        return problem;
    }
}
