package io.quorate.statemachine.raft.replication;

import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Decides how rare one follower's own heartbeats may be while its leader's node is busy. They are spaced only if the follower needs
 * none: it takes the shared ones, or its node has ended. During a shortage of CPU, a heartbeat is also not repeated soon while it
 * is unanswered. Thread-safe.
 */
final class HeartbeatSpacing {
    private final LongSupplier nodeSpacingMillis;
    private final LongSupplier slowSpacingMillis;
    private final BooleanSupplier gone;

    private volatile boolean covered;

    /** @param gone whether the follower's node refuses connections */
    HeartbeatSpacing(LongSupplier nodeSpacingMillis, LongSupplier slowSpacingMillis, BooleanSupplier gone) {
        this.slowSpacingMillis = slowSpacingMillis;
        this.nodeSpacingMillis = nodeSpacingMillis;
        this.gone = gone;
    }

    /** Notes whether the follower took the last shared heartbeat that listed it. */
    void setCovered(boolean taken) {
        covered = taken;
    }

    /** Returns the least time between two heartbeats, or zero. */
    long millis() {
        long spacing = nodeSpacingMillis.getAsLong();
        return spacing > 0 && (covered || gone.getAsBoolean()) ? spacing : 0;
    }

    /** Returns the same, or more during a shortage of CPU. */
    long millis(BooleanSupplier unanswered) {
        long slow = slowSpacingMillis.getAsLong();
        return Math.max(millis(), slow > 0 && (covered || unanswered.getAsBoolean()) ? slow : 0);
    }

    /** Returns true if entries need not be offered more often either. */
    boolean holdsRetries() {
        return nodeSpacingMillis.getAsLong() > 0 && gone.getAsBoolean();
    }
}
