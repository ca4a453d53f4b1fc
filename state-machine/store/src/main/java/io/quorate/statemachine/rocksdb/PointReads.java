package io.quorate.statemachine.rocksdb;

import io.quorate.statemachine.store.Keyspace;
import io.quorate.wal.log.Bytes;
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
 * <p>Invariant: a cached row of the current owner is what RocksDB holds for its key at every sequence number from the row's own on. So a
 * reader takes a row if its own sequence number is at least the row's, and otherwise asks RocksDB. Four rules keep the invariant:
 *
 * <ol>
 *   <li>Before a batch goes to RocksDB, its keys are changed in the cache under the next sequence number, which no reader has yet. That
 *       includes the parts of a large batch and their undoing, whose readers all have snapshots.
 *   <li>A reader adds a row only if no write has begun since the state that it has read.
 *   <li>A deleted range and a failed write take a new owner, which has no rows. So does each opening of a database.
 *   <li>Missing keys are not cached, because a multi-get also reports a failed read as a missing key.
 * </ol>
 */
final class PointReads implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PointReads.class);

    private final RocksDB db;
    private final Optional<RowCache> cache;
    private final ReadMix mix;
    private final LongPredicate isCurrent = this::isCurrent;

    private volatile long owner;
    private volatile long latestSequence;
    private volatile boolean writing;
    /** Written rows enter the cache only once reads are expected, so that a store which is only written or scanned takes none of it. */
    private volatile boolean readByKey;

    private volatile Optional<RocksDBException> mismatch = Optional.empty();

    PointReads(RocksDB db, Optional<RowCache> cache, ReadMix mix) {
        this.db = db;
        this.cache = cache;
        this.mix = mix;
        this.owner = cache.map(RowCache::newOwner).orElse(0L);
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

    /** Returns one of the application's rows if the cache has it. Otherwise the caller asks RocksDB. */
    Optional<Bytes> cached(Bytes key, ReadOptions options, long sequence) throws RocksDBException {
        expectReads();
        Optional<Bytes> value = cache.isPresent() ? cache.get().get(owner, key, sequence) : Optional.empty();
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
            cache.get().fill(owner, key, value, sequence, isCurrent);
        }
    }

    private boolean isCurrent(long sequence) {
        return !writing && sequence == latestSequence;
    }

    /** Must be followed by {@link #afterWrite} or {@link #afterFailedWrite}. */
    void beforeWrite(Map<Bytes, Optional<Bytes>> changes, boolean deletesRanges) throws RocksDBException {
        if (mismatch.isPresent()) {
            throw mismatch.get();
        }
        writing = true;
        // A reader sets readByKey before it adds a row, and adds none from here on.
        if (cache.isPresent() && readByKey) {
            if (deletesRanges) {
                takeNewOwner();
            }
            RowCache rows = cache.get();
            long current = owner;
            long next = latestSequence + 1;
            changes.forEach((key, value) -> rows.change(current, key, value, next));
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
            long former = owner;
            owner = rows.newOwner();
            rows.forget(former);
        });
    }

    @Override
    public void close() {
        cache.ifPresent(rows -> rows.forget(owner));
    }
}
