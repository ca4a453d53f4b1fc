package io.quorate.statemachine.raft.compat;

/**
 * The bounds between which Ratis draws a timeout, and the rules that derive them from the configured ones. A slowdown is a factor from 1,
 * as {@link io.quorate.wal.engine.CpuShortage#slowdown}, and a spread is what a node with many groups adds.
 */
record TimeoutRange(int minMillis, int maxMillis) {
    /** A timeout that was drawn cannot be shortened, and nothing else ends the wait of a group without a leader. */
    private static final int MAX_LEADERLESS_SLOWDOWN = 4;

    TimeoutRange {
        if (minMillis > maxMillis) {
            throw new IllegalArgumentException("minimum " + minMillis + " > maximum " + maxMillis);
        }
    }

    /** Returns how long a follower waits for its leader. When this expires, it forgets the leader and refuses the shared heartbeats. */
    TimeoutRange following(int slowdown, long spreadMillis) {
        return of((long) minMillis * slowdown + spreadMillis, (long) maxMillis * slowdown + 2 * spreadMillis);
    }

    /** Returns how long a voter without a leader waits. All but the group's first candidate leave time for a slow election to finish. */
    TimeoutRange leaderless(int slowdown, boolean firstCandidate) {
        return following(firstCandidate ? 1 : Math.min(slowdown, MAX_LEADERLESS_SLOWDOWN), 0);
    }

    /** Returns how long a candidate waits for votes. When this expires, it discards those that are on their way and asks again. */
    TimeoutRange voting(int slowdown, long spreadMillis) {
        long least = slowdown > 1 ? maxMillis : minMillis;
        return of(least * slowdown, (long) maxMillis * slowdown + spreadMillis);
    }

    private static TimeoutRange of(long minMillis, long maxMillis) {
        long largest = Integer.MAX_VALUE - 1;
        return new TimeoutRange((int) Math.min(minMillis, largest), (int) Math.min(maxMillis, largest));
    }
}
