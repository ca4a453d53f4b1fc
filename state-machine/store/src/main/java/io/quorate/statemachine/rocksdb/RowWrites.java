package io.quorate.statemachine.rocksdb;

import io.quorate.statemachine.store.DeletedRanges;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.rocksdb.RocksDBException;

/**
 * Takes the application's changes of one open database through the {@link RowCache}. A put that overwrites a cached row is deferred: the row
 * becomes dirty, and RocksDB gets it later. All other changes go to RocksDB at once, so RocksDB always has the right keys, and a scan only has to
 * look for newer values.
 *
 * <p>Invariant: a key's value at a sequence number is the cache's, if that has a version for it, and otherwise RocksDB's. This holds for the
 * latest sequence number and for that of each open snapshot. Four rules keep it:
 *
 * <ol>
 *   <li>Before a batch goes to RocksDB, its keys are changed in the cache under the next sequence number, which no reader has yet. That
 *       includes the parts of a large batch and their undoing.
 *   <li>A version that RocksDB lacks, or lacked at an open snapshot, is pinned. No snapshot is taken while a write gives up such a version.
 *   <li>A deleted range hides the cached rows in it, and drops the dirty ones.
 *   <li>If a write fails, its rows are hidden, and readers still get the dirty values that it has replaced.
 * </ol>
 *
 * <p>The methods that write need the store's write lock. Any thread may call the others.
 */
final class RowWrites implements AutoCloseable {
    /** Stands for the spare disk space of a write that must not defer any row. */
    static final long WRITE_THROUGH = -1;

    private static final long NEVER = Long.MAX_VALUE;

    /** The dirty values that a failed write has replaced. They belong to the sequence numbers from the first to before the second. */
    private record Rescued(long from, long until, Map<Bytes, Bytes> rows) {}

    private final Optional<RowCache> cache;
    private final RowOwner owner;
    private final Optional<DirtyRows> dirty;
    private final ReentrantLock snapshots = new ReentrantLock();

    private volatile long latestSequence;
    /** Writing dirty rows back changes no value, so this can be less than {@link #latestSequence}. */
    private volatile long changedSequence;

    private volatile boolean writing;
    /** RocksDB alone is right from this sequence number on. */
    private volatile long deferredUntil;
    /** It has the key of each version that a snapshot may need. Setting {@link #deferredUntil} publishes its keys. */
    private volatile Optional<KeyBits> deferredKeys = Optional.empty();
    /** Written rows enter the cache only once reads are expected, so that a store which is only written or scanned takes none of it. */
    private volatile boolean readByKey;

    private volatile Optional<Rescued> rescued = Optional.empty();
    private volatile Optional<RocksDBException> refusal = Optional.empty();

    /** The write that is under way, if it goes through the cache. */
    private Optional<RowChanges> current = Optional.empty();

    private volatile long writtenRows;

    RowWrites(Optional<RowCache> cache, long sequence) {
        this.cache = cache;
        this.owner = cache.map(RowCache::newOwner).orElseGet(() -> new RowOwner(0));
        this.dirty = cache.map(rows -> new DirtyRows(rows, owner));
        this.latestSequence = sequence;
        this.changedSequence = sequence;
    }

    RowOwner owner() {
        return owner;
    }

    /** Returns the sequence number for a read without a snapshot. The caller takes it before it reads. */
    long latestSequence() {
        return latestSequence;
    }

    /** Returns true if no change has begun after this sequence number. */
    boolean isCurrent(long sequence) {
        return !writing && sequence >= changedSequence;
    }

    /** Returns true if a read without a snapshot cannot have missed a dirty row that a write was replacing. The caller asks after it has read. */
    boolean isReliable(long sequence) {
        // A failed write leaves the sequence number current.
        return isCurrent(sequence) && rescued.isEmpty() || !hasDeferredAt(sequence);
    }

    /** Returns false if RocksDB has every value of this sequence number. */
    boolean hasDeferredAt(long sequence) {
        return sequence < deferredUntil;
    }

    /** Returns false if RocksDB has the value of a key for an open snapshot. */
    boolean mayBeDeferred(Bytes key, long sequence) {
        return hasDeferredAt(sequence) && deferredKeys.orElseThrow().mayHave(key);
    }

    /** Returns the dirty value of a key that a failed write has taken from the cache. */
    Optional<Bytes> rescued(Bytes key, long sequence) {
        Optional<Rescued> failed = rescued;
        if (failed.isEmpty() || sequence < failed.get().from()) {
            return Optional.empty();
        } else if (sequence >= failed.get().until()) {
            throw new StateStoreException("the state store has only a part of its last write, reopen it");
        }
        return Optional.ofNullable(failed.get().rows().get(key));
    }

    void expectReads() {
        if (!readByKey) {
            readByKey = true;
        }
    }

    /** Runs what takes a snapshot and adds it to the {@linkplain RowOwner#addView owner's views}. It waits for a write that changes dirty rows. */
    <T> T betweenWrites(Supplier<T> taking) {
        snapshots.lock();
        try {
            return taking.get();
        } finally {
            snapshots.unlock();
        }
    }

    /** Lets all later writes fail. */
    void refuse(RocksDBException cause) {
        refusal = Optional.of(cause);
    }

    void checkIntact() throws RocksDBException {
        if (refusal.isPresent()) {
            throw refusal.get();
        }
    }

    /**
     * Changes the cache, and returns the changes that RocksDB must get. {@link #afterWrite} or {@link #afterFailedWrite} must follow, also if
     * this throws.
     *
     * @param spareDiskBytes the room for later checkpoints, or {@link #WRITE_THROUGH}
     */
    Map<Bytes, Optional<Bytes>> beforeWrite(
            Map<Bytes, Optional<Bytes>> changes, DeletedRanges ranges, long spareDiskBytes) {
        if (dirtyBytes() > 0) {
            snapshots.lock();
        }
        writing = true;
        // A reader sets readByKey before it adds a row, and adds none from here on.
        if (cache.isEmpty() || !readByKey) {
            return changes;
        }
        long next = latestSequence + 1;
        long allowedBytes =
                spareDiskBytes == WRITE_THROUGH ? -1 : dirty.orElseThrow().allowedBytes(spareDiskBytes);
        RowChanges write = new RowChanges(owner, next, allowedBytes);
        current = Optional.of(write);
        if (!ranges.isEmpty()) {
            owner.hide(ranges, next);
        }
        Map<Bytes, Optional<Bytes>> undeferred = change(cache.get(), changes, write);
        if (!write.dirtied().isEmpty()) {
            if (deferredUntil != NEVER && !owner.hasViewIn(0, deferredUntil)) {
                deferredKeys = Optional.of(new KeyBits());
            }
            write.dirtied().forEach(deferredKeys.orElseThrow()::add);
            deferredUntil = NEVER;
        }
        return undeferred;
    }

    /** Even rows that the batch has read are out of the processor's cache by now, so they are loaded in groups again. */
    private Map<Bytes, Optional<Bytes>> change(RowCache rows, Map<Bytes, Optional<Bytes>> changes, RowChanges write) {
        List<Bytes> keys = new ArrayList<>(changes.size());
        List<Optional<Bytes>> values = new ArrayList<>(changes.size());
        changes.forEach((key, value) -> {
            keys.add(key);
            values.add(value);
        });
        int undeferred = 0;
        for (int i = 0; i < keys.size(); i++) {
            if (i % PointReads.TOUCHED_KEYS == 0) {
                int valueBytes = values.get(i).orElse(Bytes.EMPTY).length();
                rows.touch(owner, keys.subList(i, Math.min(keys.size(), i + PointReads.TOUCHED_KEYS)), valueBytes);
            }
            if (!rows.change(write, keys.get(i), values.get(i))) {
                keys.set(undeferred, keys.get(i));
                values.set(undeferred++, values.get(i));
            }
        }
        writtenRows += undeferred;
        if (undeferred == changes.size()) {
            return changes;
        }
        Map<Bytes, Optional<Bytes>> rest = HashMap.newHashMap(undeferred);
        for (int i = 0; i < undeferred; i++) {
            rest.put(keys.get(i), values.get(i));
        }
        return rest;
    }

    /** @param sequence RocksDB's latest, now that it has the batch */
    void afterWrite(DeletedRanges ranges, long sequence) {
        current.ifPresent(write -> dirty.orElseThrow().afterWrite(write, ranges));
        noteIfClean(sequence);
        publish(sequence);
    }

    /** A store that has lost track of a dirty row takes no further write and makes no checkpoint. */
    void afterFailedWrite(long sequence) {
        try {
            current.ifPresent(write -> {
                owner.hideBefore(write.sequence() + 1);
                if (dirtyBytes() > 0 || !write.dirtied().isEmpty()) {
                    refuse(new RocksDBException("an earlier write has failed"));
                    rescue(write);
                }
            });
        } finally {
            publish(sequence);
        }
    }

    private void rescue(RowChanges write) {
        rescued = Optional.of(new Rescued(0, 0, Map.of())); // Reads fail if the heap does not suffice for the rest.
        Map<Bytes, Bytes> rows = new HashMap<>();
        write.displaced().forEach(row -> rows.put(row.getKey(), row.getValue()));
        rescued = Optional.of(new Rescued(changedSequence, write.sequence(), rows));
    }

    private void publish(long sequence) {
        current = Optional.empty();
        changedSequence = sequence;
        latestSequence = sequence;
        writing = false;
        if (snapshots.isHeldByCurrentThread()) {
            snapshots.unlock();
        }
    }

    private void noteIfClean(long sequence) {
        if (deferredUntil == NEVER && dirtyBytes() == 0) {
            deferredUntil = sequence;
        }
    }

    /** Returns the size of the rows that only the cache has. */
    long dirtyBytes() {
        return dirty.isPresent() ? dirty.get().sizeBytes() : 0;
    }

    /** Returns how many changes have gone through the cache without being deferred. Many of them have added a row. */
    long writtenRows() {
        return writtenRows;
    }

    /** As {@link DirtyRows#isDue}. */
    boolean isWriteBackDue(long spareDiskBytes) {
        return dirty.isPresent() && dirty.get().isDue(spareDiskBytes);
    }

    /** Returns the next rows to write back, in ascending order. {@link #afterWriteBack} must follow, unless RocksDB refuses them. */
    List<Map.Entry<Bytes, Bytes>> nextDirty(int maxRows) {
        return dirty.orElseThrow().next(maxRows, latestSequence);
    }

    /** A snapshot from before the rows were written is among the views by the time they are unpinned. */
    void afterWriteBack(List<Map.Entry<Bytes, Bytes>> rows, long sequence) {
        snapshots.lock();
        try {
            latestSequence = sequence;
            dirty.orElseThrow().written(rows, sequence);
            noteIfClean(sequence);
        } finally {
            snapshots.unlock();
        }
    }

    @Override
    public void close() {
        dirty.ifPresent(DirtyRows::close);
        cache.ifPresent(rows -> rows.forget(owner));
    }
}
