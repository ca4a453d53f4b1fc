package io.quorate.failover.arbiter.core;

import io.quorate.wal.ship.ShardGuard.Restriction;

/** The part that a shard plays under a guard. The names are on disk. */
public enum GuardStage {
    PRIMARY(Restriction.NEEDS_LEASE, Vote.MISSING),
    /** A standby that grants leases and watches the heartbeats. */
    WATCHING(Restriction.NO_PROMOTION, Vote.OPEN),
    /** A standby that has the arbiter's vote, grants no more leases, and waits for the last one to end. */
    REVOKING(Restriction.NO_PROMOTION, Vote.CLAIMED),
    /** A standby whose primary is certainly fenced. */
    CLEARED(Restriction.NONE, Vote.CLAIMED),
    /** A standby whose arbiter was removed. It keeps the guard's id, so that it can tell its primary. */
    RELEASED(Restriction.NONE, Vote.RELEASED);

    private final Restriction restriction;
    private final Vote vote;

    GuardStage(Restriction restriction, Vote vote) {
        this.restriction = restriction;
        this.vote = vote;
    }

    public Restriction restriction() {
        return restriction;
    }

    public Vote vote() {
        return vote;
    }

    /** Returns the stage after a request to remove the arbiter, which comes too late once a promotion has begun. */
    public GuardStage release() {
        return this == WATCHING ? RELEASED : this;
    }
}
