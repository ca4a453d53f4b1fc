package io.quorate.statemachine.shard.compare;

import io.quorate.statemachine.store.KeyGaps;
import io.quorate.wal.log.Bytes;
import java.util.Optional;

/**
 * Finds the end of a range of keys while it is read. The range ends with the row that uses up its budget. That depends only on the rows, so equal
 * replicas read equal ranges, and replicas with equal digests continue at the same key. Pure; used by one thread.
 */
final class KeyRange {
    /** Every build must count a row alike, or equal replicas would seem to differ. */
    private static final int ROW_OVERHEAD_BYTES = 64;

    private final Bytes from;
    private final long budgetBytes;
    private long readBytes;
    private long rows;
    private Optional<Bytes> next = Optional.empty();

    KeyRange(Bytes from, long budgetBytes) {
        this.from = from;
        this.budgetBytes = budgetBytes;
    }

    static KeyRange whole() {
        return new KeyRange(Bytes.EMPTY, Long.MAX_VALUE);
    }

    Bytes from() {
        return from;
    }

    /** Adds a row, and returns false if it is the last one of the range. */
    boolean add(Bytes key, Bytes value) {
        readBytes += key.length() + value.length();
        if (readBytes + ++rows * ROW_OVERHEAD_BYTES >= budgetBytes) {
            next = Optional.of(KeyGaps.successor(key));
        }
        return next.isEmpty();
    }

    long readBytes() {
        return readBytes;
    }

    long rows() {
        return rows;
    }

    /** Returns where the next range begins, or empty if the state has ended within the budget. */
    Optional<Bytes> next() {
        return next;
    }
}
