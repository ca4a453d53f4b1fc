package io.quorate.statemachine.client;

/**
 * Judges whether a node still answers on a connection, and measures how far away it is. Pure: time is given. A quiet connection is pinged.
 * If the answer is overdue, requests go elsewhere, but the connection stays while the node's host accepts connections: a new one would
 * only wait in the same line.
 */
final class Liveness {
    private static final long PING_NANOS = 1_000_000_000L;

    /** A longer time between two checks is a pause of this process, and not the node's silence. */
    private static final long MAX_CHECK_GAP_NANOS = 500_000_000L;

    private static final long GIVE_UP_NANOS = 60_000_000_000L;

    /** The result of a check. */
    enum Verdict {
        WAIT,
        /** Nothing should wait for this node any longer. It is repeated while the silence lasts. */
        OVERDUE,
        DEAD
    }

    private final long shortestNanos;
    private final long longestNanos;

    /** The silence that is allowed now. It grows when the node answers late, and shrinks when it answers promptly. */
    private long allowedNanos;

    private boolean up;
    private boolean hostAccepts;
    private boolean overdue;
    private long checkedNanos;

    /** For how long this process has waited for an answer without hearing anything, up to the last check. */
    private long silenceNanos;

    private long reportAfterNanos;
    private long pingedNanos;
    private boolean pinging;
    private long roundTripNanos = Long.MAX_VALUE;

    /**
     * @param shortestNanos the silence that is allowed to a node that has answered promptly
     * @param longestNanos the most that is allowed to a node that has proved to be slow
     */
    Liveness(long shortestNanos, long longestNanos, long now) {
        this.shortestNanos = shortestNanos;
        this.longestNanos = longestNanos;
        this.allowedNanos = shortestNanos;
        this.checkedNanos = now;
        this.pingedNanos = now;
    }

    /** The connection is up; its greeting was answered. */
    void up(long now) {
        up = true;
        heard(now);
        // So that the first measurement comes soon.
        pingedNanos = now - PING_NANOS;
    }

    void hostAccepts(boolean accepts) {
        hostAccepts = accepts;
    }

    void heard(long now) {
        if (silenceNanos > allowedNanos / 2) {
            allowedNanos = Math.min(longestNanos, 2 * allowedNanos);
        }
        overdue = false;
        silenceNanos = 0;
        checkedNanos = now;
    }

    void pong(long now) {
        if (!pinging) {
            return;
        }
        pinging = false;
        long measured = now - pingedNanos;
        if (measured < shortestNanos / 8) {
            allowedNanos = Math.max(shortestNanos, allowedNanos - allowedNanos / 4);
        }
        roundTripNanos =
                roundTripNanos == Long.MAX_VALUE ? measured : roundTripNanos - roundTripNanos / 4 + measured / 4;
    }

    /** True if the node must be pinged now, which then counts as done. */
    boolean mustPing(long now, boolean busy) {
        long every = busy ? PING_NANOS : 5 * PING_NANOS;
        if (pinging || now - pingedNanos < every) {
            return false;
        }
        pinging = true;
        pingedNanos = now;
        return true;
    }

    /** Called several times a second, before {@link #mustPing}. */
    Verdict check(long now) {
        long elapsed = Math.min(MAX_CHECK_GAP_NANOS, now - checkedNanos);
        checkedNanos = now;
        if (up && !pinging) {
            return Verdict.WAIT;
        }
        silenceNanos += elapsed;
        // Unlike a ping, the greeting is not repeated, so only a new connection helps if a proxy has swallowed it.
        long limitNanos = up ? Math.max(GIVE_UP_NANOS, allowedNanos) : longestNanos;
        if (!hostAccepts && silenceNanos > shortestNanos || silenceNanos > limitNanos) {
            return Verdict.DEAD;
        }
        if (silenceNanos <= (overdue ? reportAfterNanos : allowedNanos)) {
            return Verdict.WAIT;
        }
        overdue = true;
        reportAfterNanos = silenceNanos + shortestNanos;
        return Verdict.OVERDUE;
    }

    boolean isOverdue() {
        return overdue;
    }

    /** Smoothed round trip; {@link Long#MAX_VALUE} until measured, and while an answer is overdue. */
    long roundTripNanos() {
        return overdue ? Long.MAX_VALUE : roundTripNanos;
    }
}
