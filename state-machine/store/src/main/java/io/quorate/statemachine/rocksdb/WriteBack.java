package io.quorate.statemachine.rocksdb;

import io.quorate.statemachine.store.StateStoreException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.rocksdb.RocksDBException;

/**
 * Decides when the dirty rows of one store go to RocksDB. When their budget is nearly spent, the thread that writes takes a few along with each
 * batch. A checkpoint, and whatever else needs all values in RocksDB, writes them on its own thread, and no row is deferred until it is done.
 */
final class WriteBack {
    /** The thread that writes waits for at most one such step. */
    private static final int ROWS_PER_STEP = 256;

    /** The disk is measured again after this many changed rows. */
    private static final int ROWS_PER_MEASUREMENT = 1024;

    /** A store counts as busy for this long after a write. */
    private static final long BUSY_NANOS = 100_000_000;

    /** On a busy store, a checkpoint pauses for this multiple of the time that it has worked. */
    private static final int PAUSE_FACTOR = 2;

    private static final long MIN_PAUSE_NANOS = 1_000_000;
    private static final long MAX_PAUSE_NANOS = 5_000_000;

    /** What this needs of its store. */
    interface Store {
        /** Writes some dirty rows under the write lock, and returns the size of the batch. */
        int writeBack(int maxRows) throws RocksDBException;

        /** Waits, without the write lock, until flushes and compactions have made room after a batch. It throws if the store is closing. */
        void awaitRoom(int writtenBytes);

        /** Returns true if nothing should be slowed down for the sake of other writes. */
        boolean isHurried();
    }

    private final RowWrites rows;
    private final Lock writeLock;
    private final Store store;
    private final LongSupplier spareDisk;
    private final AtomicInteger suspensions = new AtomicInteger();
    private volatile long writtenNanos = System.nanoTime() - BUSY_NANOS;

    // Guarded by the write lock.
    private long spareDiskBytes;
    private int rowsBeforeMeasurement;

    /** @param spareDisk gives the free space beyond the disk's reserve */
    WriteBack(RowWrites rows, Lock writeLock, Store store, LongSupplier spareDisk) {
        this.rows = rows;
        this.writeLock = writeLock;
        this.store = store;
        this.spareDisk = spareDisk;
    }

    /** Returns what a batch passes to {@link RowWrites#beforeWrite}. The caller holds the write lock. */
    long beforeBatch(int changedRows) {
        if (suspensions.get() > 0) {
            writtenNanos = System.nanoTime();
            return RowWrites.WRITE_THROUGH;
        }
        rowsBeforeMeasurement -= changedRows;
        if (rowsBeforeMeasurement < 0) {
            rowsBeforeMeasurement = ROWS_PER_MEASUREMENT;
            spareDiskBytes = Math.max(0, spareDisk.getAsLong());
        }
        return spareDiskBytes;
    }

    /**
     * Writes a little more than a batch can have deferred, if the budget needs it. The caller holds the write lock.
     *
     * @return the bytes that it has written
     */
    long afterBatch(int changedRows) throws RocksDBException {
        long bytes = 0;
        for (long left = changedRows + changedRows / 4L; left > 0 && isDue(); left -= ROWS_PER_STEP) {
            bytes += store.writeBack((int) Math.min(left + 1, ROWS_PER_STEP));
        }
        return bytes;
    }

    private boolean isDue() {
        return suspensions.get() == 0 && rows.isWriteBackDue(spareDiskBytes);
    }

    /** Writes all dirty rows, and defers no further one until {@link #resume}, which must follow even if this throws. */
    void suspend() throws RocksDBException {
        suspensions.incrementAndGet();
        long owedNanos = 0;
        while (true) {
            int bytes;
            writeLock.lock();
            try {
                rows.checkIntact();
                if (rows.dirtyBytes() == 0) {
                    return;
                }
                long began = System.nanoTime();
                bytes = store.writeBack(ROWS_PER_STEP);
                owedNanos += PAUSE_FACTOR * (System.nanoTime() - began);
            } finally {
                writeLock.unlock();
            }
            if (System.nanoTime() - writtenNanos >= BUSY_NANOS || store.isHurried()) {
                owedNanos = 0;
            } else if (owedNanos >= MIN_PAUSE_NANOS) {
                LockSupport.parkNanos(Math.min(owedNanos, MAX_PAUSE_NANOS));
                owedNanos = 0;
            }
            store.awaitRoom(bytes);
            if (Thread.currentThread().isInterrupted()) {
                throw new StateStoreException("interrupted while writing the changed rows of a state store");
            }
        }
    }

    void resume() {
        suspensions.decrementAndGet();
    }
}
