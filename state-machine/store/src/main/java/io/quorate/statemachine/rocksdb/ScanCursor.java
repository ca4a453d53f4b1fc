package io.quorate.statemachine.rocksdb;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.rocksdb.DirectSlice;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksIterator;
import org.rocksdb.Snapshot;

/**
 * The iterators over a snapshot, which successive scans reuse. A new iterator opens one for each sorted run, while RocksDB lets the bounds of an
 * existing one change before each seek. It pins the memtables and tables that it reads until it is closed. Not thread-safe.
 */
final class ScanCursor implements AutoCloseable {
    /** A limited iterator stops with the status {@code Incomplete} if one step passes more dead entries than this. */
    static final int MAX_DEAD_ENTRIES = 32;

    private static final int MIN_BOUND_BYTES = 64;

    /** A slice that RocksDB owns. It may live for a single scan, so freeing a {@link NativeBuffer} would cost too much. */
    private record Bound(DirectSlice slice, ByteBuffer bytes) {
        static Bound withRoom(int sizeBytes) {
            // Only this constructor makes a slice that owns its memory and exposes it without a copy.
            DirectSlice slice = new DirectSlice(" ".repeat(sizeBytes));
            return new Bound(slice, slice.data());
        }

        DirectSlice set(byte[] key) {
            bytes.put(0, key);
            slice.setLength(key.length);
            return slice;
        }
    }

    private record Open(RocksIterator iterator, ReadOptions options, Bound lower, Bound upper) {
        void close() {
            iterator.close();
            options.close();
            lower.slice().close();
            upper.slice().close();
        }
    }

    private final RocksDB db;
    private final Snapshot snapshot;
    private final long sequence;
    private final boolean fillsCache;

    /** By whether they are limited. A scan changes between the two at each run of dead entries. */
    private final Map<Boolean, Open> open = new HashMap<>(4);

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
        Open old = open.get(limited);
        if (old != null && old.upper().bytes().capacity() >= boundBytes) {
            old.lower().set(lower);
            old.upper().set(upper);
            return old.iterator();
        } else if (old != null) {
            open.remove(limited).close();
        }
        Bound from = Bound.withRoom(MIN_BOUND_BYTES + boundBytes);
        Bound before = Bound.withRoom(MIN_BOUND_BYTES + boundBytes);
        ReadOptions options = new ReadOptions()
                .setSnapshot(snapshot)
                .setFillCache(fillsCache)
                .setIterateLowerBound(from.set(lower))
                .setIterateUpperBound(before.set(upper))
                .setMaxSkippableInternalKeys(limited ? MAX_DEAD_ENTRIES : 0);
        RocksIterator iterator = db.newIterator(options);
        open.put(limited, new Open(iterator, options, from, before));
        return iterator;
    }

    /** Frees the iterators. A later scan opens new ones. */
    @Override
    public void close() {
        open.values().forEach(Open::close);
        open.clear();
    }
}
