package io.quorate.failover.arbiter.core;

/** What the arbiter or the standby says about one guard. A vote leaves {@link #OPEN} once and never returns to it. */
public enum Vote {
    /** Undecided. */
    OPEN,
    /** For the standby's promotion. */
    CLAIMED,
    /** Against it, because the arbiter is being removed. */
    RELEASED,
    /** The site does not know the guard. It may have lost or finished a claim, so this permits nothing. */
    MISSING;

    /** Returns true if this vote alone rules a promotion out for the length of a lease. */
    public boolean grantsLease() {
        return this == OPEN || this == RELEASED;
    }

    /** Returns true if this vote alone rules a promotion out permanently, so that the primary may drop its guard. */
    public boolean freesPrimary() {
        return this == RELEASED;
    }
}
