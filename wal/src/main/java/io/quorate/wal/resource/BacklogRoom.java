package io.quorate.wal.resource;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The heap for the applied entries that wait for a slow reader, in all shards of a node. Each queue may grow to {@link #MAX_QUEUE_BYTES}
 * while there is room. After that, only the queues below an equal part may grow, so a reader that keeps up is not harmed by the others.
 * Thread-safe.
 */
public final class BacklogRoom {
    public static final long MAX_QUEUE_BYTES = 16 << 20;

    private final long limitBytes;
    private final AtomicLong totalBytes = new AtomicLong();
    private final AtomicInteger waitingQueues = new AtomicInteger();

    public BacklogRoom(HeapShares heap) {
        this.limitBytes = heap.bytesOf(HeapShares.Share.BACKLOGS);
    }

    /** Returns the account of a new, empty queue. */
    public Account newAccount() {
        return new Account();
    }

    /** What one queue holds. The queue's lock guards it. */
    public final class Account {
        private long heldBytes;
        private boolean closed;

        private Account() {}

        /** Records the queue's size. */
        public void set(long bytes) {
            if (!closed && bytes != heldBytes) {
                totalBytes.addAndGet(bytes - heldBytes);
                if (bytes == 0 || heldBytes == 0) {
                    waitingQueues.addAndGet(bytes == 0 ? -1 : 1);
                }
                heldBytes = bytes;
            }
        }

        /** Returns whether the queue may have this size now. */
        public boolean allows(long bytes) {
            return bytes <= MAX_QUEUE_BYTES
                    && (totalBytes.get() - heldBytes + bytes <= limitBytes
                            || bytes <= limitBytes / (waitingQueues.get() + (heldBytes == 0 ? 1 : 0)));
        }

        /** Gives the room back, and ignores later sizes. */
        public void close() {
            set(0);
            closed = true;
        }
    }
}
