package io.quorate.statemachine.rocksdb;

import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** One write on its way through the {@link RowCache}: how much it may defer, and what it has done to the dirty rows. Not thread-safe. */
final class RowChanges {
    private final RowOwner owner;
    private final long sequence;
    private final long allowedBytes;
    private final List<Bytes> dirtied = new ArrayList<>();
    private final List<Map.Entry<Bytes, Bytes>> displaced = new ArrayList<>();
    private long growthBytes;

    /**
     * @param sequence the first that the write gets from RocksDB
     * @param allowedBytes by how much the dirty rows may grow; negative if no row may be deferred, not even one that is dirty already
     */
    RowChanges(RowOwner owner, long sequence, long allowedBytes) {
        this.owner = owner;
        this.sequence = sequence;
        this.allowedBytes = allowedBytes;
    }

    RowOwner owner() {
        return owner;
    }

    long sequence() {
        return sequence;
    }

    boolean mayDefer(long rowBytes) {
        return allowedBytes >= 0 && growthBytes + rowBytes <= allowedBytes;
    }

    /** Notes a dirty version before it is replaced. If the write fails, it is still the key's value. */
    void displace(Bytes key, CachedRow dirty) {
        displaced.add(Map.entry(key, dirty.value()));
        growthBytes -= dirty.sizeBytes();
    }

    void deferred(Bytes key, long rowBytes, boolean wasDirty) {
        growthBytes += rowBytes;
        if (!wasDirty) {
            dirtied.add(key);
        }
    }

    /** Returns the keys that were not dirty before. */
    List<Bytes> dirtied() {
        return dirtied;
    }

    List<Map.Entry<Bytes, Bytes>> displaced() {
        return displaced;
    }

    long growthBytes() {
        return growthBytes;
    }
}
