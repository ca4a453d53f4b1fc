package io.quorate.statemachine.rocksdb;

import io.quorate.statemachine.store.Keyspace;
import io.quorate.wal.log.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongPredicate;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads single keys of one open database, those of the application through the {@link RowCache}. {@link RowWrites} states what the cache holds.
 * Readers keep that true by two rules. Thread-safe.
 *
 * <ol>
 *   <li>A reader adds a row only if the cache lacked it, and no write has begun since the state that it has read.
 *   <li>Missing keys are not cached, because a multi-get also reports a failed read as a missing key.
 * </ol>
 */
final class PointReads {
    private static final Logger log = LoggerFactory.getLogger(PointReads.class);

    /** The rows of this many keys fit a core's first cache. */
    static final int TOUCHED_KEYS = 64;

    private final RocksDB db;
    private final Optional<RowCache> cache;
    private final RowWrites writes;
    private final RowOwner owner;
    private final ReadMix mix;
    private final LongPredicate isCurrent;
    private final LongAdder filledRows = new LongAdder();

    PointReads(RocksDB db, Optional<RowCache> cache, RowWrites writes, ReadMix mix) {
        this.db = db;
        this.cache = cache;
        this.writes = writes;
        this.owner = writes.owner();
        this.mix = mix;
        this.isCurrent = writes::isCurrent;
    }

    /**
     * Reads a key. Without a snapshot, the result counts only if {@link RowWrites#isReliable} holds afterwards.
     *
     * @param sequence that of the options' snapshot, or else {@link RowWrites#latestSequence}
     */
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

    /** Reads a key of a snapshot from RocksDB, unless only the cache has its value. It leaves the cache as it is. */
    Optional<Bytes> uncached(Keyspace keyspace, Bytes key, ReadOptions options, long sequence) throws RocksDBException {
        Optional<Bytes> value = keyspace == Keyspace.USER ? deferred(key, sequence) : Optional.empty();
        return value.isPresent() ? value : stored(keyspace, key, options);
    }

    private Optional<Bytes> stored(Keyspace keyspace, Bytes key, ReadOptions options) throws RocksDBException {
        byte[] value = db.get(options, KeyLayout.stored(keyspace, key));
        return value == null ? Optional.empty() : Optional.of(Bytes.wrap(value));
    }

    /** Returns one of the application's rows if a snapshot of RocksDB at this sequence number has an older value. */
    Optional<Bytes> deferred(Bytes key, long sequence) {
        if (!writes.mayBeDeferred(key, sequence)) {
            return Optional.empty();
        }
        Optional<Bytes> value = cache.orElseThrow().deferred(owner, key, sequence);
        return value.isPresent() ? value : writes.rescued(key, sequence);
    }

    /** Says that {@link #cached} will be asked for these keys next. */
    void touch(List<Bytes> keys, int valueBytes) {
        cache.ifPresent(rows -> rows.touch(owner, keys, valueBytes));
    }

    /** Returns one of the application's rows if the cache has it. Otherwise the caller asks RocksDB. */
    Optional<Bytes> cached(Bytes key, ReadOptions options, long sequence) throws RocksDBException {
        writes.expectReads();
        Optional<Bytes> value = cache.isPresent() ? cache.get().get(owner, key, sequence) : Optional.empty();
        if (value.isEmpty()) {
            mix.lookedUp();
            return writes.rescued(key, sequence);
        } else if (cache.get().verifies()) {
            verify(key, value, options, sequence);
        }
        return value;
    }

    private void verify(Bytes key, Optional<Bytes> value, ReadOptions options, long sequence) throws RocksDBException {
        Optional<Bytes> stored = stored(Keyspace.USER, key, options);
        // Without a snapshot, a concurrent write is a sound reason for a difference.
        if (!stored.equals(value) && (options.snapshot() != null || writes.isCurrent(sequence))) {
            String message = "the row cache differs from RocksDB at key " + key + " and sequence number " + sequence
                    + "; set rowCache to false, restart the node, and report this bug";
            log.error("{}: {}", db.getName(), message);
            RocksDBException mismatch =
                    new RocksDBException(message, new Status(Status.Code.Aborted, Status.SubCode.None, message));
            writes.refuse(mismatch);
            throw mismatch;
        }
    }

    /** Offers one of the application's rows, which the cache has lacked and RocksDB has then returned at this sequence number. */
    void offer(Bytes key, Bytes value, long sequence) {
        if (cache.isPresent() && cache.get().fill(owner, key, value, sequence, isCurrent)) {
            filledRows.increment();
        }
    }

    /** Returns how many rows readers have added to the cache. */
    long filledRows() {
        return filledRows.sum();
    }
}
