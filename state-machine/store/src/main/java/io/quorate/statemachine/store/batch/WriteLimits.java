package io.quorate.statemachine.store.batch;

import io.quorate.wal.log.EntryKind;

/**
 * The bounds of a shard's write path on its leader; the internal form of the public {@code BatchLimits}.
 */
public record WriteLimits(
        int maxRecordBytes,
        int maxBatchBytes,
        int maxBatchRecords,
        int maxInFlight,
        int maxQueuedRecords,
        long maxQueuedBytes) {
    /** The bytes by which a shipped record may exceed the primary's largest one, for the log's history and the entry's position. */
    public static final int SHIPPING_BYTES = 7 << 10;

    /** Returns the size limit of a record of some kind, in bytes. */
    int largest(EntryKind kind) {
        return kind == EntryKind.SHIPPED || kind == EntryKind.STATE ? maxBatchBytes + SHIPPING_BYTES : maxRecordBytes;
    }
}
