package io.quorate.statemachine.rocksdb;

import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.function.LongPredicate;

/**
 * The part of a {@link RowCache} that shares one lock. A key has at most one newest {@linkplain CachedRow version}, which is overwritten in place
 * while its size stays. If a snapshot needs the old value, that is copied first, and gets a slot in the same bucket. Thread-safe.
 */
final class RowStripe implements AutoCloseable {
    private final RowSegments rows;
    private long hits;
    private long misses;

    /** @param layout is held while memory is allocated or freed, and shared by those that {@linkplain #touchBucket touch} it */
    RowStripe(int budgetBytes, Lock layout) {
        this.rows = new RowSegments(budgetBytes, layout);
    }

    /** Returns the value of a key at a sequence number, if the stripe has it. */
    synchronized Optional<Bytes> get(RowOwner owner, int hash, Bytes key, long sequence) {
        for (int slot = first(owner, hash, key); slot >= 0; slot = next(owner, hash, key, slot)) {
            CachedRow row = rowIn(slot);
            if (row.isDeferredAt(sequence) || row.from() <= sequence && isValid(row, owner, key)) {
                row.set(CachedRow.WAS_READ);
                hits++;
                return Optional.of(row.value());
            }
        }
        misses++;
        return Optional.empty();
    }

    /** Returns the value of a key if RocksDB has an older one at this sequence number. It does not count as a use of the row. */
    synchronized Optional<Bytes> deferred(RowOwner owner, int hash, Bytes key, long sequence) {
        for (int slot = first(owner, hash, key); slot >= 0; slot = next(owner, hash, key, slot)) {
            CachedRow row = rowIn(slot);
            if (row.isDeferredAt(sequence)) {
                return Optional.of(row.value());
            }
        }
        return Optional.empty();
    }

    /** Returns true if the stripe has the latest value of a key. It does not count as a use of the row. */
    synchronized boolean contains(RowOwner owner, int hash, Bytes key) {
        int slot = newest(owner, hash, key);
        return slot >= 0 && isLatest(rowIn(slot), owner, key);
    }

    private static boolean isValid(CachedRow row, RowOwner owner, Bytes key) {
        return !row.is(CachedRow.REPLACED) && row.from() >= owner.oldestValid(key);
    }

    private static boolean isLatest(CachedRow row, RowOwner owner, Bytes key) {
        return row.until() == CachedRow.DIRTY || isValid(row, owner, key);
    }

    /**
     * Loads a hash's bucket into the processor's cache. This and the next two methods do not take the stripe's lock, so what they read may be
     * stale or torn, and must decide nothing. The caller shares the lock of the layout.
     */
    int touchBucket(int hash) {
        return rows.index().location(rows.index().bucketOf(hash));
    }

    /** Returns where the row of a hash probably is. */
    int guessLocation(int hash) {
        return rows.index().firstLocation(hash);
    }

    /** As {@link RowSegments#touchRow}. */
    int touchRow(int location, int bytes) {
        return rows.touchRow(location, bytes);
    }

    /**
     * Stores a row that was read, if the sequence number is still current. That is checked under the lock, which a later write must take.
     *
     * @return true if it has added the row
     */
    synchronized boolean fill(
            RowOwner owner, int hash, Bytes key, Bytes value, long sequence, LongPredicate isCurrent) {
        if (!isCurrent.test(sequence)) {
            return false;
        }
        int slot = newest(owner, hash, key);
        if (slot >= 0) {
            if (isLatest(rowIn(slot), owner, key)) {
                return false;
            }
            replace(slot, rowIn(slot).until()); // It may have been written back after this sequence number.
        }
        return add(owner, hash, key, value, sequence, CachedRow.CLEAN, false);
    }

    /**
     * Adds, replaces or removes a row. Later readers never get its old value, even if there is no room for the new one.
     *
     * @return true if the change is deferred, so that the caller must not write it to RocksDB
     */
    synchronized boolean change(RowChanges write, int hash, Bytes key, Optional<Bytes> value) {
        RowOwner owner = write.owner();
        int slot = newest(owner, hash, key);
        if (slot < 0) {
            value.ifPresent(added -> add(owner, hash, key, added, write.sequence(), CachedRow.CLEAN, false));
            return false;
        }
        CachedRow old = rowIn(slot);
        boolean wasDirty = old.until() == CachedRow.DIRTY;
        if (wasDirty) {
            write.displace(key, old);
        }
        if (value.isEmpty()) {
            replace(slot, write.sequence());
            return false;
        }
        long size = CachedRow.sizeOf(key.length(), value.get().length());
        // A row that shrinks much frees space on the disk, which must be counted before the next checkpoint.
        boolean defers = 2 * size >= old.sizeBytes() && isValid(old, owner, key) && write.mayDefer(size);
        if (!overwrite(slot, write, key, value.get(), defers ? CachedRow.DIRTY : CachedRow.CLEAN) || !defers) {
            return false;
        }
        write.deferred(key, size, wasDirty);
        return true;
    }

    /** Returns false if there is no room for the new version. */
    private boolean overwrite(int slot, RowChanges write, Bytes key, Bytes value, long until) {
        CachedRow old = rowIn(slot);
        long size = CachedRow.sizeOf(key.length(), value.length());
        boolean wasRead = old.is(CachedRow.WAS_READ);
        int hash = old.hash();
        RowOwner owner = write.owner();
        boolean inPlace = size == old.sizeBytes();
        int newest = slot;
        if (inPlace && isNeeded(old, owner, write.sequence())) {
            inPlace = keepCopy(old, write, key);
            newest = newest(
                    owner, hash, key); // Making room may have moved it, or evicted it after the snapshot's close.
        }
        if (inPlace && newest >= 0) {
            rowIn(newest).writeValue(value, write.sequence(), until, wasRead, rows.scratch());
            return true;
        } else if (newest >= 0) {
            replace(newest, write.sequence());
        }
        return add(owner, hash, key, value, write.sequence(), until, wasRead);
    }

    /**
     * Copies a version for the snapshots that need it, and returns false if there is no room. The newest versions thus stay where they are, and
     * the copies fill segments of their own, which are soon free again.
     */
    private boolean keepCopy(CachedRow row, RowChanges write, Bytes key) {
        RowOwner owner = write.owner();
        int hash = row.hash();
        int size = row.sizeBytes();
        Bytes value = row.value();
        long from = row.from();
        long until = Math.min(row.until(), write.sequence());
        int unused = unusedVersion(owner, hash, key, size);
        int location =
                unused < 0 ? rows.allocateCopy(owner, hash, size) : rows.index().location(unused);
        if (location == RowIndex.NONE) {
            return false;
        }
        CachedRow copy = rows.rowAt(location);
        copy.writeKey(owner.id(), hash, key, rows.scratch());
        copy.writeValue(value, from, until, false, rows.scratch());
        copy.set(CachedRow.REPLACED);
        return true;
    }

    /** Returns true if a snapshot still needs a version that is replaced at this sequence number. */
    private static boolean isNeeded(CachedRow row, RowOwner owner, long sequence) {
        return row.until() != CachedRow.CLEAN && owner.hasViewIn(row.from(), Math.min(row.until(), sequence));
    }

    /** Ends a key's newest version. It stays while a snapshot needs it. */
    private void replace(int slot, long sequence) {
        CachedRow row = rowIn(slot);
        row.set(CachedRow.REPLACED);
        row.setUntil(Math.min(row.until(), sequence));
        if (!rows.isPinned(row)) {
            rows.remove(slot);
        }
    }

    /** Returns the slot of an old version of this size that no snapshot needs any more, or -1. A hot row thus needs few slots. */
    private int unusedVersion(RowOwner owner, int hash, Bytes key, long size) {
        for (int slot = first(owner, hash, key); slot >= 0; slot = next(owner, hash, key, slot)) {
            if (rowIn(slot).is(CachedRow.REPLACED) && !rows.isPinned(rowIn(slot))) {
                if (rowIn(slot).sizeBytes() == size) {
                    return slot;
                }
                rows.remove(slot);
            }
        }
        return -1;
    }

    /**
     * Notes that a dirty row is in RocksDB from a sequence number on, or that a range has deleted it there.
     *
     * @return the row's size; 0 if it was not dirty
     */
    synchronized int settle(RowOwner owner, int hash, Bytes key, long sequence, boolean deleted) {
        int slot = newest(owner, hash, key);
        if (slot < 0 || rowIn(slot).until() != CachedRow.DIRTY) {
            return 0;
        }
        CachedRow row = rowIn(slot);
        int size = row.sizeBytes();
        if (deleted) {
            replace(slot, sequence);
        } else {
            row.setUntil(owner.hasViewIn(row.from(), sequence) ? sequence : CachedRow.CLEAN);
        }
        return size;
    }

    private boolean add(RowOwner owner, int hash, Bytes key, Bytes value, long from, long until, boolean wasRead) {
        int location = rows.allocate(owner, hash, CachedRow.sizeOf(key.length(), value.length()));
        if (location == RowIndex.NONE) {
            return false;
        }
        CachedRow row = rows.rowAt(location);
        row.writeKey(owner.id(), hash, key, rows.scratch());
        row.writeValue(value, from, until, wasRead, rows.scratch());
        return true;
    }

    private CachedRow rowIn(int slot) {
        return rows.rowAt(rows.index().location(slot));
    }

    private int newest(RowOwner owner, int hash, Bytes key) {
        int slot = first(owner, hash, key);
        while (slot >= 0 && rowIn(slot).is(CachedRow.REPLACED)) {
            slot = next(owner, hash, key, slot);
        }
        return slot;
    }

    private int first(RowOwner owner, int hash, Bytes key) {
        return next(owner, hash, key, rows.index().bucketOf(hash) - 1);
    }

    /** Returns the next slot that has a version of the key, or -1. */
    private int next(RowOwner owner, int hash, Bytes key, int after) {
        RowIndex index = rows.index();
        int end = index.bucketOf(hash) + RowIndex.BUCKET_SLOTS;
        for (int slot = after + 1; slot < end; slot++) {
            int location = index.location(slot, hash);
            if (location != RowIndex.NONE && rows.rowAt(location).hasKey(owner.id(), key, rows.scratch())) {
                return slot;
            }
        }
        return -1;
    }

    /** Returns the keys whose latest values lie in one segment. */
    synchronized List<Bytes> keysIn(int segment, RowOwner owner) {
        List<Bytes> keys = new ArrayList<>();
        rows.forEachRow(segment, row -> {
            if (row.owner() == owner.id()) {
                Bytes key = row.key();
                if (isLatest(row, owner, key)) {
                    keys.add(key);
                }
            }
        });
        return keys;
    }

    /** As {@link RowSegments#forget}. */
    synchronized void forget(RowOwner owner) {
        rows.forget(owner);
    }

    /** Returns the memory that is allocated. */
    synchronized long sizeBytes() {
        return rows.sizeBytes();
    }

    synchronized long liveBytes() {
        return rows.liveBytes();
    }

    synchronized long bytesOf(RowOwner owner) {
        return rows.bytesOf(owner);
    }

    synchronized long hits() {
        return hits;
    }

    synchronized long misses() {
        return misses;
    }

    /** No store may be open. */
    @Override
    public synchronized void close() {
        rows.close();
    }
}
