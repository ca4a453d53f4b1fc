package io.quorate.statemachine.raft.compat;

import io.quorate.wal.resource.Slowdown;
import io.quorate.wal.resource.Timeout;

/**
 * The bounds between which Ratis draws a timeout, and the rules that derive them from the configured ones. A spread is
 * what a node with many groups adds.
 */
record TimeoutRange(int minMillis, int maxMillis) {
    TimeoutRange {
        if (minMillis > maxMillis) {
            throw new IllegalArgumentException("minimum " + minMillis + " > maximum " + maxMillis);
        }
    }

    /** Returns how long a follower waits for its leader. When this expires, it forgets the leader and refuses the shared heartbeats. */
    TimeoutRange following(Slowdown slowdown, long spreadMillis) {
        return of(
                Timeout.LEADER_SILENCE.of(minMillis, slowdown) + spreadMillis,
                Timeout.LEADER_SILENCE.of(maxMillis, slowdown) + 2 * spreadMillis);
    }

    /** Returns how long a voter without a leader waits. All but the group's first candidate leave time for a slow election to finish. */
    TimeoutRange leaderless(Slowdown slowdown, boolean firstCandidate) {
        return firstCandidate
                ? this
                : of(Timeout.WITHOUT_LEADER.of(minMillis, slowdown), Timeout.WITHOUT_LEADER.of(maxMillis, slowdown));
    }

    /** Returns how long a candidate waits for votes. When this expires, it discards those that are on their way and asks again. */
    TimeoutRange voting(Slowdown slowdown, long spreadMillis) {
        long least = slowdown.isShort() ? maxMillis : minMillis;
        return of(Timeout.VOTES.of(least, slowdown), Timeout.VOTES.of(maxMillis, slowdown) + spreadMillis);
    }

    private static TimeoutRange of(long minMillis, long maxMillis) {
        long largest = Integer.MAX_VALUE - 1;
        return new TimeoutRange((int) Math.min(minMillis, largest), (int) Math.min(maxMillis, largest));
    }
}
