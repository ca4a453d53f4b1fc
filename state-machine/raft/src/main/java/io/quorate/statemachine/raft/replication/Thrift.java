package io.quorate.statemachine.raft.replication;

import java.util.List;

/**
 * Which followers a commit does not wait for: those behind the fastest majority. They may be sent their entries later and together, which
 * saves a message and a fsync for each. It decides when something is sent and nothing else, so no guarantee rests on it. Pure.
 *
 * <p>After the "thrifty" operation of Egalitarian Paxos (Moraru, Andersen, Kaminsky, 2013), where a leader sends to a quorum only.
 */
final class Thrift {
    /**
     * How far a follower is.
     *
     * @param matchIndex it has said that it has the log on its disk up to here
     * @param sinceNanos when it did, by a monotonic clock
     */
    record Progress(long matchIndex, long sinceNanos) {
        /** A strict order, so that no two leave the commit to each other. */
        boolean isAheadOf(Progress other) {
            return matchIndex != other.matchIndex ? matchIndex > other.matchIndex : sinceNanos - other.sinceNanos < 0;
        }
    }

    private Thrift() {}

    /**
     * Whether the leader and the voters that are ahead of a follower are a majority.
     *
     * @param others voters besides the leader and that follower
     * @param voters of the group, its leader among them
     */
    static boolean isSpare(Progress follower, List<Progress> others, int voters) {
        int ahead = 0;
        for (Progress other : others) {
            ahead += other.isAheadOf(follower) ? 1 : 0;
        }
        return 1 + ahead > voters / 2;
    }
}
