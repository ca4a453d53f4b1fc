package io.quorate.statemachine.rocksdb;

import java.util.Optional;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksIterator;
import org.rocksdb.Snapshot;

/**
 * One iterator over a snapshot, which successive scans reuse. A new iterator opens one for each sorted run, while RocksDB lets the bounds of an
 * existing one change before each seek. It pins the memtables and tables that it reads until it is closed. Not thread-safe.
 */
final class ScanCursor implements AutoCloseable {
    /** A limited iterator stops with the status {@code Incomplete} if one step passes more dead entries than this. */
    static final int MAX_DEAD_ENTRIES = 32;

    private static final int MIN_BOUND_BYTES = 64;

    private record Open(
            RocksIterator iterator, ReadOptions options, NativeBuffer lower, NativeBuffer upper, boolean limited) {
        void close() {
            iterator.close();
            options.close();
            lower.close();
            upper.close();
        }
    }

    private final RocksDB db;
    private final Snapshot snapshot;
    private final long sequence;
    private final boolean fillsCache;
    private Optional<Open> open = Optional.empty();

    /** The caller keeps the snapshot until it has closed the cursor. */
    ScanCursor(RocksDB db, Snapshot snapshot, boolean fillsCache) {
        this.db = db;
        this.snapshot = snapshot;
        this.sequence = snapshot.getSequenceNumber();
        this.fillsCache = fillsCache;
    }

    Snapshot snapshot() {
        return snapshot;
    }

    long sequence() {
        return sequence;
    }

    /** Returns an iterator between two stored keys. The caller begins with a seek, and does not use it after the next call. */
    RocksIterator between(byte[] lower, byte[] upper, boolean limited) {
        int boundBytes = Math.max(lower.length, upper.length);
        if (open.isPresent()
                && open.get().limited() == limited
                && open.get().upper().bytes().capacity() >= boundBytes) {
            open.get().lower().sliceOf(lower);
            open.get().upper().sliceOf(upper);
            return open.get().iterator();
        }
        close();
        NativeBuffer from = new NativeBuffer(MIN_BOUND_BYTES + boundBytes);
        NativeBuffer before = new NativeBuffer(MIN_BOUND_BYTES + boundBytes);
        ReadOptions options = new ReadOptions()
                .setSnapshot(snapshot)
                .setFillCache(fillsCache)
                .setIterateLowerBound(from.sliceOf(lower))
                .setIterateUpperBound(before.sliceOf(upper))
                .setMaxSkippableInternalKeys(limited ? MAX_DEAD_ENTRIES : 0);
        open = Optional.of(new Open(db.newIterator(options), options, from, before, limited));
        return open.get().iterator();
    }

    /** Frees the iterator. A later scan opens a new one. */
    @Override
    public void close() {
        open.ifPresent(Open::close);
        open = Optional.empty();
    }
}
