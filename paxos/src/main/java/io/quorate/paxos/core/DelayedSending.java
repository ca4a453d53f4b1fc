package io.quorate.paxos.core;

import java.util.List;

/**
 * Decides which followers may get their entries later and together, because a majority is faster than they are. That saves a message and
 * an fsync for each entry. Only the timing of messages depends on it.
 */
final class DelayedSending {
    /** A message of this weight gains nothing from more entries. */
    private static final int LARGE_BYTES = 256 << 10;

    /** A caller that has waited for a follower is likely to do so again, so nothing is delayed for this many delays. */
    private static final int SUSPENDED_DELAYS = 10;

    private final Context context;
    private final List<Follower> followers;
    private final int majority;
    private long suspendedUntil = Long.MIN_VALUE;

    DelayedSending(Context context, List<Follower> followers, int majority) {
        this.context = context;
        this.followers = followers;
        this.majority = majority;
    }

    void suspend() {
        suspendedUntil = context.now + SUSPENDED_DELAYS * context.settings.sendDelayMillis();
    }

    /** Returns true if entries of this weight may wait. A coded slot needs more than a majority, so a coded group delays nothing. */
    boolean delays(Follower follower, long unsentWeight) {
        return !context.elapsed(follower.entriesSentAt, context.settings.sendDelayMillis())
                && context.now >= suspendedUntil
                && context.settings.dataShares() == 0
                && !context.memoryScarce
                && unsentWeight < LARGE_BYTES
                && isBehindMajority(follower);
    }

    private boolean isBehindMajority(Follower follower) {
        int ahead = 1;
        for (Follower other : followers) {
            if (other.votes() && other.isAheadOf(follower) && context.reaches(other.id)) {
                ahead++;
            }
        }
        return ahead >= majority;
    }
}
