package io.quorate.statemachine.rocksdb;

import io.quorate.wal.resource.HeapShares;
import java.util.concurrent.atomic.AtomicLong;

/** The heap that the unwritten batches of a factory's stores share. A batch that gets no more writes a part, and never waits. Thread-safe. */
final class BatchHeap {
    private static final long MAX_SHARE_BYTES = 64 << 20;

    private final AtomicLong freeBytes;
    private final long maxShareBytes;

    BatchHeap(long bytes) {
        this.freeBytes = new AtomicLong(bytes);
        this.maxShareBytes = Math.min(MAX_SHARE_BYTES, bytes / 2);
    }

    static BatchHeap of(HeapShares heap) {
        return new BatchHeap(heap.bytesOf(HeapShares.Share.BATCHES));
    }

    Share newShare() {
        return new Share();
    }

    /** What one batch has taken. */
    final class Share {
        private long takenBytes;

        synchronized boolean tryGrow(long bytes) {
            boolean granted = takenBytes + bytes <= maxShareBytes
                    && freeBytes.getAndUpdate(free -> free >= bytes ? free - bytes : free) >= bytes;
            takenBytes += granted ? bytes : 0;
            return granted;
        }

        synchronized void release() {
            freeBytes.addAndGet(takenBytes);
            takenBytes = 0;
        }
    }
}
