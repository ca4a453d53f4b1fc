package io.quorate.bench.system;

/** A client that also controls leadership. Servers are numbered from 0, in the order in which their processes were started. */
public interface KeyValueCluster extends KeyValueTarget, AutoCloseable {
    int SERVERS = 3;

    /** Waits for a leader, and returns its number. */
    int leader();

    /** Asks the leader to hand over to a server, and returns when that has succeeded or failed; {@link #leader} tells which. */
    void transferTo(int server);

    /** Returns true if every server answers, and has the recent writes. It may wait for some seconds. */
    boolean hasCaughtUp();

    /** Closes the client. The processes belong to the caller. */
    @Override
    void close();
}
