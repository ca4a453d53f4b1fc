package io.quorate.statemachine.rocksdb;

import java.nio.ByteBuffer;

/**
 * The hash table of a {@link RowStripe}, outside the heap. A hash belongs to one bucket of sixteen slots, which are two cache lines. A slot holds
 * a hash and the location of its row, or zero. Not thread-safe.
 */
final class RowIndex implements AutoCloseable {
    static final int BUCKET_SLOTS = 16;
    static final int NONE = 0;

    private final NativeBuffer memory;
    private final ByteBuffer slots;
    private final int buckets;
    private int rows;

    /** @param buckets a power of two */
    RowIndex(int buckets) {
        this.buckets = buckets;
        this.memory = new NativeBuffer(buckets * BUCKET_SLOTS * Long.BYTES);
        this.slots = memory.bytes();
    }

    int sizeBytes() {
        return slots.capacity();
    }

    /** Returns true if more rows would often meet a full bucket. */
    boolean isCrowded() {
        return rows > buckets * BUCKET_SLOTS / 2;
    }

    /** Returns the first slot of a hash's bucket. */
    int bucketOf(int hash) {
        return (hash & buckets - 1) * BUCKET_SLOTS;
    }

    /** Returns the location in a slot, or {@link #NONE}. */
    int location(int slot) {
        return (int) slots.getLong(slot * Long.BYTES);
    }

    /** Returns the location in a slot if it has this hash, and otherwise {@link #NONE}. */
    int location(int slot, int hash) {
        long entry = slots.getLong(slot * Long.BYTES);
        return (int) (entry >>> Integer.SIZE) == hash ? (int) entry : NONE;
    }

    /** Returns the location in the first slot that has a hash, or {@link #NONE}. */
    int firstLocation(int hash) {
        int first = bucketOf(hash);
        int location = NONE;
        for (int slot = first; slot < first + BUCKET_SLOTS && location == NONE; slot++) {
            location = location(slot, hash);
        }
        return location;
    }

    /** Returns the slot of a hash's bucket that has this location, or -1. {@link #NONE} finds a free slot. */
    int slotOf(int hash, int location) {
        int first = bucketOf(hash);
        for (int slot = first; slot < first + BUCKET_SLOTS; slot++) {
            if (location(slot) == location) {
                return slot;
            }
        }
        return -1;
    }

    /** Fills a free slot. */
    void set(int slot, int hash, int location) {
        slots.putLong(slot * Long.BYTES, (long) hash << Integer.SIZE | location);
        rows++;
    }

    void clear(int slot) {
        slots.putLong(slot * Long.BYTES, 0);
        rows--;
    }

    /** Returns a table of twice the size with the same rows, and closes this one. */
    RowIndex doubled() {
        RowIndex larger = new RowIndex(2 * buckets);
        for (int offset = 0; offset < slots.capacity(); offset += Long.BYTES) {
            long entry = slots.getLong(offset);
            if (entry != 0) {
                int hash = (int) (entry >>> Integer.SIZE);
                larger.set(larger.slotOf(hash, NONE), hash, (int) entry);
            }
        }
        close();
        return larger;
    }

    @Override
    public void close() {
        memory.close();
    }
}
