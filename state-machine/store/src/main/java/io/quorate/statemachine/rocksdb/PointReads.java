package io.quorate.statemachine.rocksdb;

import io.quorate.statemachine.store.DeletedRanges;
import io.quorate.statemachine.store.KeyGaps;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongPredicate;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads single keys of one open database, those of the application through the {@link RowCache}. One thread writes, and any thread reads.
 *
 * <p>Invariant: a cached row of the current owner is what RocksDB holds for its key at every sequence number from the row's own on, unless
 * a later range covers it. So a reader takes such a row if its own sequence number is at least the row's. Four rules keep the invariant:
 *
 * <ol>
 *   <li>Before a batch goes to RocksDB, its keys are changed in the cache under the next sequence number, which no reader has yet. That
 *       includes the parts of a large batch and their undoing, whose readers all have snapshots.
 *   <li>A reader adds a row only if no write has begun since the state that it has read.
 *   <li>Deleted ranges are listed beside the owner. Too many of them, and a failed write, take a new owner, which has no rows. So does each
 *       opening of a database.
 *   <li>Missing keys are not cached, because a multi-get also reports a failed read as a missing key.
 * </ol>
 */
final class PointReads implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PointReads.class);

    /** Each read compares its key with this many ranges at most. */
    private static final int MAX_RANGES = 32;

    /** The rows of this many keys fit a core's first cache. */
    static final int TOUCHED_KEYS = 64;

    private record Deletion(DeletedRanges.Range range, long sequence) {}

    /** A name in the cache, and the ranges that were deleted since it was taken, the oldest first. */
    private record Owner(long id, List<Deletion> deletions) {
        /** Returns the sequence number below which a row of this key was deleted. */
        long oldestValid(Bytes key) {
            for (int i = deletions.size() - 1; i >= 0; i--) {
                DeletedRanges.Range range = deletions.get(i).range();
                if (key.compareTo(range.from()) >= 0 && KeyGaps.isBefore(key, range.end())) {
                    return deletions.get(i).sequence();
                }
            }
            return 0;
        }
    }

    private final RocksDB db;
    private final Optional<RowCache> cache;
    private final ReadMix mix;
    private final LongPredicate isCurrent = this::isCurrent;

    private volatile Owner owner;
    private volatile long latestSequence;
    private volatile boolean writing;
    /** Written rows enter the cache only once reads are expected, so that a store which is only written or scanned takes none of it. */
    private volatile boolean readByKey;

    private volatile Optional<RocksDBException> mismatch = Optional.empty();

    PointReads(RocksDB db, Optional<RowCache> cache, ReadMix mix) {
        this.db = db;
        this.cache = cache;
        this.mix = mix;
        this.owner = new Owner(cache.map(RowCache::newOwner).orElse(0L), List.of());
        this.latestSequence = db.getLatestSequenceNumber();
    }

    /** Returns the sequence number for a read without a snapshot. The caller takes it before it reads. */
    long latestSequence() {
        return latestSequence;
    }

    /** @param sequence that of the options' snapshot, or else {@link #latestSequence} */
    Optional<Bytes> get(Keyspace keyspace, Bytes key, ReadOptions options, long sequence) throws RocksDBException {
        if (keyspace != Keyspace.USER) {
            return stored(keyspace, key, options);
        }
        Optional<Bytes> value = cached(key, options, sequence);
        if (value.isEmpty()) {
            value = stored(keyspace, key, options);
            value.ifPresent(found -> offer(key, found, sequence));
        }
        return value;
    }

    /** Reads past the cache. */
    Optional<Bytes> stored(Keyspace keyspace, Bytes key, ReadOptions options) throws RocksDBException {
        byte[] value = db.get(options, KeyLayout.stored(keyspace, key));
        return value == null ? Optional.empty() : Optional.of(Bytes.wrap(value));
    }

    void expectReads() {
        if (!readByKey) {
            readByKey = true;
        }
    }

    /** Says that {@link #cached} will be asked for these keys next. */
    void touch(List<Bytes> keys, int valueBytes) {
        cache.ifPresent(rows -> rows.touch(owner.id(), keys, valueBytes));
    }

    /** Returns one of the application's rows if the cache has it. Otherwise the caller asks RocksDB. */
    Optional<Bytes> cached(Bytes key, ReadOptions options, long sequence) throws RocksDBException {
        expectReads();
        Owner current = owner;
        Optional<Bytes> value = cache.isPresent()
                ? cache.get().get(current.id(), key, current.oldestValid(key), sequence)
                : Optional.empty();
        if (value.isEmpty()) {
            mix.lookedUp();
        } else if (cache.get().verifies()) {
            verify(key, value, options, sequence);
        }
        return value;
    }

    private void verify(Bytes key, Optional<Bytes> value, ReadOptions options, long sequence) throws RocksDBException {
        Optional<Bytes> stored = stored(Keyspace.USER, key, options);
        // Without a snapshot, a concurrent write is a sound reason for a difference.
        if (!stored.equals(value) && (options.snapshot() != null || isCurrent(sequence))) {
            String message = "the row cache differs from RocksDB at key " + key + " and sequence number " + sequence
                    + "; set rowCache to false, restart the node, and report this bug";
            log.error("{}: {}", db.getName(), message);
            mismatch = Optional.of(
                    new RocksDBException(message, new Status(Status.Code.Aborted, Status.SubCode.None, message)));
            throw mismatch.get();
        }
    }

    /** Offers one of the application's rows, which RocksDB has returned at this sequence number. */
    void offer(Bytes key, Bytes value, long sequence) {
        if (cache.isPresent()) {
            cache.get().fill(owner.id(), key, value, sequence, isCurrent);
        }
    }

    private boolean isCurrent(long sequence) {
        return !writing && sequence == latestSequence;
    }

    /** Must be followed by {@link #afterWrite} or {@link #afterFailedWrite}. */
    void beforeWrite(Map<Bytes, Optional<Bytes>> changes, DeletedRanges ranges) throws RocksDBException {
        if (mismatch.isPresent()) {
            throw mismatch.get();
        }
        writing = true;
        // A reader sets readByKey before it adds a row, and adds none from here on.
        if (cache.isPresent() && readByKey) {
            long next = latestSequence + 1;
            if (!ranges.all().isEmpty()) {
                hide(ranges, next);
            }
            change(cache.get(), changes, next);
        }
    }

    /** Even rows that the batch has read are out of the processor's cache by now, so they are loaded in groups again. */
    private void change(RowCache rows, Map<Bytes, Optional<Bytes>> changes, long sequence) {
        long current = owner.id();
        List<Bytes> keys = new ArrayList<>(changes.size());
        List<Optional<Bytes>> values = new ArrayList<>(changes.size());
        changes.forEach((key, value) -> {
            keys.add(key);
            values.add(value);
        });
        for (int i = 0; i < keys.size(); i++) {
            if (i % TOUCHED_KEYS == 0) {
                int valueBytes = values.get(i).orElse(Bytes.EMPTY).length();
                rows.touch(current, keys.subList(i, Math.min(keys.size(), i + TOUCHED_KEYS)), valueBytes);
            }
            rows.change(current, keys.get(i), values.get(i), sequence);
        }
    }

    private void hide(DeletedRanges ranges, long sequence) {
        List<Deletion> deletions = new ArrayList<>(owner.deletions());
        ranges.all().forEach(range -> deletions.add(new Deletion(range, sequence)));
        if (deletions.size() > MAX_RANGES) {
            takeNewOwner();
        } else {
            owner = new Owner(owner.id(), List.copyOf(deletions));
        }
    }

    void afterWrite(long sequence) {
        latestSequence = sequence;
        writing = false;
    }

    /** RocksDB may hold any part of the batch. */
    void afterFailedWrite() {
        takeNewOwner();
        afterWrite(db.getLatestSequenceNumber());
    }

    private void takeNewOwner() {
        cache.ifPresent(rows -> {
            long former = owner.id();
            owner = new Owner(rows.newOwner(), List.of());
            rows.forget(former);
        });
    }

    @Override
    public void close() {
        cache.ifPresent(rows -> rows.forget(owner.id()));
    }
}
