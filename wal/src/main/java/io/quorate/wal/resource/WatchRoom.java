package io.quorate.wal.resource;

import java.util.concurrent.atomic.AtomicLong;

/** The memory of the watched queries that wait at a node's replicas. Thread-safe. */
public final class WatchRoom {
    /** With this limit, waits can take at most three quarters of a client stream's requests, and less than half of its bytes. */
    private static final long MAX_BYTES = 48 << 20;

    /** The objects of a wait, without its query and the keys that it has read. */
    private static final int WAIT_BYTES = 2048;

    private static final int QUERY_WEIGHT = 4;

    /** New watches leave this part free, for those that are between two waits. */
    private static final int RESERVE_DIVISOR = 8;

    private final long maxBytes;
    private final AtomicLong usedBytes = new AtomicLong();

    public WatchRoom(HeapShares heap) {
        this.maxBytes = Math.min(MAX_BYTES, heap.bytesOf(HeapShares.Share.WATCHERS));
    }

    /** Returns the room that a wait needs. */
    public static long bytesOf(int queryBytes, long readSetBytes) {
        return WAIT_BYTES + (long) QUERY_WEIGHT * queryBytes + readSetBytes;
    }

    /** Takes room, or returns false if there is none. */
    public boolean tryTake(long bytes, boolean newWatch) {
        long limit = newWatch ? maxBytes - maxBytes / RESERVE_DIVISOR : maxBytes;
        return usedBytes.getAndUpdate(used -> used + bytes <= limit ? used + bytes : used) + bytes <= limit;
    }

    public void giveBack(long bytes) {
        usedBytes.addAndGet(-bytes);
    }
}
