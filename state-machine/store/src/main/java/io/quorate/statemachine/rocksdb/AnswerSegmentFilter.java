package io.quorate.statemachine.rocksdb;

import io.quorate.statemachine.store.AnswerKeys;
import io.quorate.statemachine.store.KeyGaps;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/**
 * The part of an {@link AnswerFilter} for one segment. It grows without a further scan, by adding a larger {@link DigestBloom} when the last
 * one is full. Not thread-safe.
 *
 * <p>Invariant: it has each key of the segment before {@link #unscanned} that the database holds after its last whole write. Lookups build
 * it, by a scan in small steps, and writes add to it from the first step on.
 */
final class AnswerSegmentFilter implements AutoCloseable {
    private static final int MIN_BYTES = 4 << 10;
    private static final int MAX_BYTES = 256 << 20;

    /** Below one page, each layer is so many times as large as all before it. Above that, it is as large as they are. */
    private static final int SMALL_GROWTH = 8;

    /** A step takes about as long as the searches that lead to it. */
    private static final int LOOKUPS_PER_STEP = 32;

    private static final int KEYS_PER_STEP = 512;

    private final RocksDB db;
    private final Semaphore room;
    private final int segment;
    private final long expectedKeys;
    private final List<DigestBloom> layers = new ArrayList<>();

    /** Where the scan continues; empty if the filter is complete. */
    private Optional<Bytes> unscanned;

    private long sizeBytes;
    private long added;
    private long deleted;
    private int lookups;

    /** @param expectedKeys how many keys the segment will get, if it has only begun */
    AnswerSegmentFilter(RocksDB db, Semaphore room, int segment, long expectedKeys) {
        this.db = db;
        this.room = room;
        this.segment = segment;
        this.expectedKeys = expectedKeys;
        this.unscanned = Optional.of(AnswerKeys.start(segment));
    }

    long addedKeys() {
        return added;
    }

    /** Returns true if the segment certainly lacks a digest. */
    boolean lacks(Bytes digest) throws RocksDBException {
        if (unscanned.isPresent() && ++lookups % LOOKUPS_PER_STEP == 0 && hasRoomToScan()) {
            scanFurther();
        }
        if (unscanned.isPresent()) {
            return false;
        }
        boolean mayHave = false;
        for (int i = 0; i < layers.size(); i++) {
            mayHave |= layers.get(i).mayHave(digest);
        }
        return !mayHave;
    }

    void afterPut(Bytes digest) {
        if (!layers.isEmpty()) {
            add(digest);
        }
    }

    /** A filter cannot forget a key. Returns true if half of its keys have been deleted. */
    boolean isStaleAfterDelete() {
        return !layers.isEmpty() && ++deleted > added / 2;
    }

    private boolean hasRoomToScan() {
        return layers.isEmpty()
                ? room.availablePermits() >= MIN_BYTES
                : !layers.getLast().isFull() || grow();
    }

    private void scanFurther() throws RocksDBException {
        List<Bytes> keys = nextKeys();
        boolean more = keys.size() == KEYS_PER_STEP;
        if (layers.isEmpty()) {
            long wantedKeys = Math.max(expectedKeys, more ? estimatedKeys(keys.getLast()) : keys.size());
            // An eighth more allows for the error of the estimate.
            if (!addLayer(DigestBloom.bytesFor(wantedKeys + wantedKeys / 8), MIN_BYTES)) {
                return;
            }
        }
        keys.forEach(key -> add(AnswerKeys.digestOf(key)));
        unscanned = more ? Optional.of(KeyGaps.successor(keys.getLast())) : Optional.empty();
    }

    /** Digests are uniform, so the last key of the first step tells which share of the segment that has read. */
    private static long estimatedKeys(Bytes lastKey) {
        long share = Integer.toUnsignedLong(AnswerKeys.digestOf(lastKey).intAt(0)) + 1;
        return ((long) KEYS_PER_STEP << Integer.SIZE) / share;
    }

    private List<Bytes> nextKeys() throws RocksDBException {
        List<Bytes> keys = new ArrayList<>();
        try (Slice end = new Slice(KeyLayout.bound(Keyspace.SYSTEM, AnswerKeys.end(segment)));
                ReadOptions once = new ReadOptions().setFillCache(false).setIterateUpperBound(end);
                RocksIterator rows = db.newIterator(once)) {
            rows.seek(KeyLayout.stored(Keyspace.SYSTEM, unscanned.orElseThrow()));
            for (; rows.isValid() && keys.size() < KEYS_PER_STEP; rows.next()) {
                Bytes key = KeyLayout.given(rows.key());
                if (AnswerKeys.includes(key)) {
                    keys.add(key);
                }
            }
            rows.status();
        }
        return keys;
    }

    /** Without room, the last layer is overfilled, so more keys are searched and none is missed. */
    private void add(Bytes digest) {
        if (layers.getLast().isFull()) {
            grow();
        }
        layers.getLast().add(digest);
        added++;
    }

    /** A lookup asks every layer, so a new one has at least a quarter of the size so far. */
    private boolean grow() {
        long wantedBytes = sizeBytes < DigestBloom.PAGE_BYTES ? SMALL_GROWTH * sizeBytes : sizeBytes;
        return addLayer(wantedBytes, (int) Math.clamp(sizeBytes / 4, MIN_BYTES, (long) MAX_BYTES));
    }

    /** Takes at most half of the room that is left, so that other segments and shards get some. */
    private boolean addLayer(long wantedBytes, int leastBytes) {
        long allowedBytes = Math.min(wantedBytes, room.availablePermits() / 2);
        int bytes = DigestBloom.rounded(Math.clamp(allowedBytes, leastBytes, MAX_BYTES));
        if (!room.tryAcquire(bytes)) {
            return false;
        }
        layers.add(new DigestBloom(bytes));
        sizeBytes += bytes;
        return true;
    }

    @Override
    public void close() {
        for (DigestBloom layer : layers) {
            layer.close();
            room.release(layer.sizeBytes());
        }
        layers.clear();
    }
}
