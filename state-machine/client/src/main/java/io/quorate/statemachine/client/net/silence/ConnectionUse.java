package io.quorate.statemachine.client.net.silence;

/** What a connection is for, which decides how soon its silence is suspect. Times are in checks of 250 ms. */
public enum ConnectionUse {
    /**
     * Raft's votes, heartbeats and checkpoints. The connection is replaced before the default election timeout ends. Its streams have no
     * deadlines, so it is also closed after 15 s without any answer: the peer's host name may lead elsewhere by then.
     */
    RAFT(2, 4, 60),

    /** Calls and streams to a node. */
    CALLS(4, 10, Integer.MAX_VALUE),

    /** As {@link #CALLS}, but not watched until the node has answered, because a failed attempt to connect would count as its crash. */
    CRASH_DETECTION(4, 10, Integer.MAX_VALUE),

    /** As {@link #CALLS}, but probed only after a write. A node may have thousands of idle clients, and they send pings of their own. */
    CLIENT(4, 10, Integer.MAX_VALUE);

    private final int probeChecks;
    private final int suspectChecks;
    private final int giveUpChecks;

    ConnectionUse(int probeChecks, int suspectChecks, int giveUpChecks) {
        this.probeChecks = probeChecks;
        this.suspectChecks = suspectChecks;
        this.giveUpChecks = giveUpChecks;
    }

    int probeChecks() {
        return probeChecks;
    }

    int suspectChecks() {
        return suspectChecks;
    }

    int giveUpChecks() {
        return giveUpChecks;
    }
}
