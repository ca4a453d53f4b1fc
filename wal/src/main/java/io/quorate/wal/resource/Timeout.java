package io.quorate.wal.resource;

import java.time.Duration;

/**
 * The timeouts and intervals that grow while a node is short of CPU. Fixed ones would discard each attempt just before it succeeds, and the
 * repetitions would keep the node overloaded. A caller names its row, and gives the length that applies with spare CPU. Only liveness may
 * depend on these times.
 */
public enum Timeout {
    /** A Raft follower's wait for its leader, and a Raft leader's wait for a majority. */
    LEADER_SILENCE(Growth.LINEAR),

    /** How long a Paxos node may be silent. Its network threads build up queues, so they fall behind faster than the slowdown rises. */
    PEER_SILENCE(Growth.SQUARE),

    /** A Raft candidate's wait for votes, and the deadline of its requests. */
    VOTES(Growth.LINEAR),

    /** A Raft voter's wait for the first candidate's election. Nothing can shorten this wait once it has begun. */
    WITHOUT_LEADER(Growth.UP_TO_FOUR),

    /** How long a group that finds no majority keeps other groups from their elections. */
    ELECTION_PERMIT(Growth.LINEAR),

    /** The wait before a candidate without an election is reopened. The election's thread can take seconds to start. */
    STUCK_CANDIDATE(Growth.LINEAR),

    /** The wait for a peer's answer to a call, or for its acknowledgement of entries. */
    PEER_REPLY(Growth.LINEAR),

    /** The time before a question is repeated, or the next voter asks it. */
    RETRY(Growth.LINEAR),

    /** The time between a Raft follower's own heartbeats, while the last is unanswered or the shared ones cover it. */
    HEARTBEAT(Growth.LINEAR),

    /** The time between the ticks of many Paxos groups. */
    TICK(Growth.LINEAR),

    /** How long a task runs before its pool adds a thread. More threads would only prolong the waits for a processor. */
    SLOW_TASK(Growth.LINEAR),

    /** The time between a Raft sender's checks of whether its stream is ready. */
    SENDER_POLL(Growth.HALF),

    /** The wait for another node to open or close a replica. */
    ADMIN_REPLY(Growth.HALF),

    /** The health monitor's limits on other nodes' answers and on the disk. */
    HEALTH_CHECK(Growth.HALF),

    /** How long a call, an apply or a log may stand still before it is reported. */
    BLOCKED_CODE(Growth.HALF);

    /** How a time depends on the slowdown. Limits of several seconds have room for a slight shortage, and take half of it. */
    private enum Growth {
        HALF,
        UP_TO_FOUR,
        LINEAR,
        SQUARE
    }

    private final Growth growth;

    Timeout(Growth growth) {
        this.growth = growth;
    }

    /** Returns the length under a slowdown, in the unit of the usual length. It stops at the largest {@code long}. */
    public long of(long usual, Slowdown slowdown) {
        int factor = factor(slowdown);
        return usual > Long.MAX_VALUE / factor ? Long.MAX_VALUE : usual * factor;
    }

    /** Returns the length under a slowdown. */
    public Duration of(Duration usual, Slowdown slowdown) {
        return usual.multipliedBy(factor(slowdown));
    }

    /** Returns how much of a time that has passed under a slowdown counts towards the usual length. */
    public long counted(long elapsed, Slowdown slowdown) {
        return elapsed / factor(slowdown);
    }

    /** Returns true if a slowdown makes this time longer than usual. */
    public boolean growsAt(Slowdown slowdown) {
        return factor(slowdown) > 1;
    }

    private int factor(Slowdown slowdown) {
        int factor = slowdown.factor();
        return switch (growth) {
            case HALF -> Math.max(1, factor / 2);
            case UP_TO_FOUR -> Math.min(4, factor);
            case LINEAR -> factor;
            case SQUARE -> Math.min(Slowdown.MAX.factor(), factor * factor);
        };
    }
}
