package io.quorate.statemachine.rocksdb;

import io.quorate.statemachine.store.DeletedRanges;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Keeps track of the rows of one database that only the {@link RowCache} has. They are written back in generations: the keys that are dirty when
 * a generation begins are taken in ascending order, each with the value that it has by then. Rows that become dirty meanwhile wait for the next.
 *
 * <p>Invariant: the key of each dirty row is in one of the two lists. The lists may also have keys that are no longer dirty. Guarded by the
 * store's write lock, except where a method says otherwise.
 */
final class DirtyRows implements AutoCloseable {
    private final RowCache cache;
    private final RowOwner owner;
    private final DirtyBudget budget;
    private SortedKeys waiting = new SortedKeys();
    private SortedKeys generation = new SortedKeys();
    private long keyBytes;
    private volatile long rowBytes;

    DirtyRows(RowCache cache, RowOwner owner) {
        this.cache = cache;
        this.owner = owner;
        this.budget = cache.dirtyBudget();
    }

    /** Returns the size of the dirty rows. Any thread may call this. */
    long sizeBytes() {
        return rowBytes;
    }

    long allowedBytes(long spareDiskBytes) {
        return budget.allowedBytes(spareDiskBytes);
    }

    /** Returns true if a generation has begun, or if the budget needs one. */
    boolean isDue(long spareDiskBytes) {
        return rowBytes > 0 && (!generation.isEmpty() || budget.isCrowdedBy(rowBytes, spareDiskBytes));
    }

    /** Takes note of a write that RocksDB has taken, and drops the dirty rows in its ranges. */
    void afterWrite(RowChanges write, DeletedRanges ranges) {
        write.dirtied().forEach(waiting::add);
        long[] growth = {write.growthBytes()};
        for (DeletedRanges.Range range : ranges.all()) {
            for (SortedKeys keys : List.of(generation, waiting)) {
                keys.forEachIn(
                        range.from(),
                        range.end(),
                        key -> growth[0] -= cache.settle(owner, key, write.sequence(), true));
            }
        }
        resize(growth[0]);
    }

    /** Returns the dirty rows among the next few keys. The caller writes them to RocksDB, and then calls {@link #written}. */
    List<Map.Entry<Bytes, Bytes>> next(int maxKeys, long sequence) {
        if (generation.isEmpty()) {
            SortedKeys next = waiting;
            waiting = generation;
            generation = next;
        }
        if (generation.isEmpty() && rowBytes > 0) {
            throw new IllegalStateException(rowBytes + " bytes of dirty rows have no listed key");
        }
        List<Bytes> keys = generation.take(maxKeys);
        List<Map.Entry<Bytes, Bytes>> rows = new ArrayList<>(keys.size());
        int valueBytes = 0;
        for (int i = 0; i < keys.size(); i++) {
            if (i % PointReads.TOUCHED_KEYS == 1) { // The first value shows how large the others may be.
                cache.touch(owner, keys.subList(i, Math.min(keys.size(), i + PointReads.TOUCHED_KEYS)), valueBytes);
            }
            Bytes key = keys.get(i);
            cache.deferred(owner, key, sequence).ifPresent(value -> rows.add(Map.entry(key, value)));
            valueBytes = rows.isEmpty() ? 0 : rows.getLast().getValue().length();
        }
        return rows;
    }

    /** @param sequence from which on RocksDB has all these rows */
    void written(List<Map.Entry<Bytes, Bytes>> rows, long sequence) {
        long bytes = 0;
        for (Map.Entry<Bytes, Bytes> row : rows) {
            bytes += cache.settle(owner, row.getKey(), sequence, false);
        }
        resize(-bytes);
    }

    private void resize(long growthBytes) {
        long before = rowBytes;
        if (growthBytes != 0) {
            rowBytes = before + growthBytes;
            budget.rowsChanged(before, rowBytes);
        }
        if (rowBytes == 0) {
            generation.close();
            waiting.close();
        }
        long listed = generation.sizeBytes() + waiting.sizeBytes();
        if (listed != keyBytes) {
            budget.keysChanged(listed - keyBytes);
            keyBytes = listed;
        }
    }

    /** Gives up the dirty rows. The log has what they came from. */
    @Override
    public void close() {
        resize(-rowBytes);
    }
}
