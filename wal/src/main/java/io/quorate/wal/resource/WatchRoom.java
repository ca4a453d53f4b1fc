package io.quorate.wal.resource;

import java.util.Optional;

/** The memory of the watched queries that wait at a node's replicas. Thread-safe. */
public final class WatchRoom {
    /** With this limit, waits can take at most three quarters of a client stream's requests, and less than half of its bytes. */
    private static final long MAX_BYTES = 48 << 20;

    /** The objects of a wait, without its query and the keys that it has read. */
    private static final int WAIT_BYTES = 2048;

    private static final int QUERY_WEIGHT = 4;

    /** New watches leave this part free, for those that are between two waits. */
    private static final int RESERVE_DIVISOR = 8;

    /** A name that no caller has. */
    private static final String ANONYMOUS = "";

    private final long maxBytes;

    /** Its capacity is the room without the reserve. */
    private final CallerShares shares;

    public WatchRoom(HeapShares heap) {
        this.maxBytes = Math.min(MAX_BYTES, heap.bytesOf(HeapShares.Share.WATCHERS));
        this.shares = new CallerShares(maxBytes - maxBytes / RESERVE_DIVISOR);
    }

    /** Returns the room that a wait needs. */
    public static long bytesOf(int queryBytes, long readSetBytes) {
        return WAIT_BYTES + (long) QUERY_WEIGHT * queryBytes + readSetBytes;
    }

    /**
     * Takes room, or returns false if there is none. A named caller gets only its share. Anonymous callers cannot be told apart, so they may
     * fill the room.
     */
    public synchronized boolean tryTake(Optional<String> caller, long bytes, boolean newWatch) {
        String name = caller.orElse(ANONYMOUS);
        if (newWatch && caller.isPresent()) {
            return shares.tryTake(name, bytes);
        }
        // A share shrinks when others come, but that must not end the watches that were admitted.
        boolean fits = bytes <= shares.free() + (newWatch ? 0 : maxBytes - shares.capacity())
                && (caller.isEmpty() || shares.heldBy(name) + bytes <= maxBytes / 4 * 3);
        if (fits) {
            shares.take(name, bytes);
        }
        return fits;
    }

    public void giveBack(Optional<String> caller, long bytes) {
        shares.giveBack(caller.orElse(ANONYMOUS), bytes);
    }
}
