package io.quorate.statemachine.route;

/** Limits the requests of a router that wait for one reason. Thread-safe. */
final class WaitingRoom {
    private static final int MAX_REQUESTS = 1 << 12;
    private static final long MAX_BYTES = 16 << 20;

    private int requests;
    private long bytes;

    /** Returns false if it is full. Otherwise the caller must {@link #leave}. */
    synchronized boolean enter(int requestBytes) {
        if (requests >= MAX_REQUESTS || bytes + requestBytes > MAX_BYTES) {
            return false;
        }
        requests++;
        bytes += requestBytes;
        return true;
    }

    synchronized void leave(int requestBytes) {
        requests--;
        bytes -= requestBytes;
    }
}
