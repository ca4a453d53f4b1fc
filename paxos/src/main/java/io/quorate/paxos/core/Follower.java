package io.quorate.paxos.core;

import io.quorate.topology.PeerId;

/** What a leader knows about another replica. The slot numbers are those of {@link Message.Accepted}. */
final class Follower {
    final PeerId id;

    /** The position among the voters; -1 for an observer or a newcomer. */
    final int seat;

    /** The next slot to send. */
    long next;

    long durable = -1;
    long full = -1;
    long committed = -1;
    long whole = -1;
    long confirmedProbe;
    boolean electable = true;

    /** False until the replica has answered since the election, or since there was reason to doubt that it still follows. */
    boolean answered;

    /** The {@linkplain CachedSlot#offset offset} of the first slot that is not durable. */
    long durableOffset;

    /** The highest {@link #durable} so far, and when it last rose or was level with the leader's log. */
    long mostDurable = -1;

    long advancedAt;
    /** The position of its last advance among those of all followers. */
    long advanceOrder;

    long entriesSentAt = Long.MIN_VALUE;
    long sentAt = Long.MIN_VALUE;
    long sentCommitted = -1;
    long rewoundTo = -1;
    long rewoundAt;

    Follower(PeerId id, int seat, long next, long now) {
        this.advancedAt = now;
        this.id = id;
        this.seat = seat;
        this.next = next;
    }

    /** This order is strict, so no two followers leave a commit to each other. */
    boolean isAheadOf(Follower other) {
        return durable != other.durable ? durable > other.durable : advanceOrder < other.advanceOrder;
    }

    boolean votes() {
        return seat >= 0;
    }
}
