package io.quorate.statemachine.store.own;

import java.time.Duration;
import java.util.Optional;

/** Keeps background comparisons from stalling a state whose digest makes writes wait. The last such digest decides. Pure and thread-safe. */
public final class DigestBackoff {
    private static final Duration HARMLESS = Duration.ofMillis(100);
    private static final Duration TOO_SLOW = Duration.ofSeconds(1);

    /** Between the two limits, writes wait for digests for at most one part in this many. */
    private static final int REST_FACTOR = 10_000;

    private Duration last = Duration.ZERO;
    private long endedNanos;

    synchronized void measured(long beganNanos, long nowNanos) {
        last = Duration.ofNanos(nowNanos - beganNanos);
        endedNanos = nowNanos;
    }

    /** Returns whether a background comparison may compute a digest now. */
    public synchronized boolean allows(long nowNanos) {
        return last.compareTo(HARMLESS) <= 0
                || suspendedBy().isEmpty() && nowNanos - endedNanos >= last.toNanos() * REST_FACTOR;
    }

    /** Returns the duration of the last digest, if it was so long that only an operator may ask for another. */
    public synchronized Optional<Duration> suspendedBy() {
        return Optional.of(last).filter(took -> took.compareTo(TOO_SLOW) >= 0);
    }
}
