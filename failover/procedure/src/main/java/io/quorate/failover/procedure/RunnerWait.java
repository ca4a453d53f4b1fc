package io.quorate.failover.procedure;

import java.time.Duration;

/**
 * Decides how long one call waits for a metadata leader that runs no operations. A node serves no module just after its start and just
 * before its stop, and then answers like a node that has none. The time counts from that leader's first refusal, because the call may have
 * waited for an election before. Pure, and not thread-safe.
 */
final class RunnerWait {
    /** A command in a cluster without a runner waits this long before it does the work itself. */
    static final Duration UNKNOWN_CLUSTER = Duration.ofSeconds(2);

    /** A cluster that has run operations most likely has a leader that is starting. */
    static final Duration KNOWN_RUNNER = Duration.ofSeconds(20);

    private final long limitNanos;
    private final long deadlineNanos;
    private String leader = "";
    private long sinceNanos;

    RunnerWait(boolean reachedRunner, long deadlineNanos) {
        this.limitNanos = (reachedRunner ? KNOWN_RUNNER : UNKNOWN_CLUSTER).toNanos();
        this.deadlineNanos = deadlineNanos;
    }

    /** Notes a leader's refusal, and returns whether the call should be tried again. */
    boolean continuesAfterRefusal(String address, long nowNanos) {
        if (!address.equals(leader)) {
            leader = address;
            sinceNanos = nowNanos;
        }
        return nowNanos - sinceNanos < limitNanos && deadlineNanos - nowNanos > 0;
    }
}
