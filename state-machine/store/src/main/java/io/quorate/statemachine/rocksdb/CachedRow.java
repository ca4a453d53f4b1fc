package io.quorate.statemachine.rocksdb;

import io.quorate.wal.log.Bytes;
import java.nio.ByteBuffer;

/**
 * One version of a row in a segment of a {@link RowStripe}. It is valid only under the stripe's lock, and until the stripe adds a row.
 *
 * <pre>
 * row   hash:4 keyLength:2 valueLength:2 owner:8 stamp:8 until:8 key value, padded to a multiple of 8
 * stamp the first sequence number at which the key has this value, shifted left by three flags
 * until the first sequence number at which a reader can do without this version: RocksDB has the value from then on, or the key has changed.
 *       It is 0 if RocksDB has always had the value, and DIRTY while only the cache has it
 * </pre>
 */
record CachedRow(ByteBuffer segment, int offset) {
    static final int HEADER_BYTES = 32;
    static final long CLEAN = 0;
    static final long DIRTY = Long.MAX_VALUE;

    /** The row was read since the last sweep. */
    static final long WAS_READ = 1;
    /** The key has a newer version, or was deleted. */
    static final long REPLACED = 2;
    /** The index no longer has the row. */
    static final long REMOVED = 4;

    private static final int FLAG_BITS = 3;
    private static final int KEY_LENGTH = 4;
    private static final int VALUE_LENGTH = 6;
    private static final int OWNER = 8;
    private static final int STAMP = 16;
    private static final int UNTIL = 24;

    static long sizeOf(int keyBytes, int valueBytes) {
        return ((long) HEADER_BYTES + keyBytes + valueBytes + 7) & ~7L;
    }

    int sizeBytes() {
        return (int) sizeOf(keyLength(), valueLength());
    }

    int hash() {
        return segment.getInt(offset);
    }

    int keyLength() {
        return segment.getChar(offset + KEY_LENGTH);
    }

    int valueLength() {
        return segment.getChar(offset + VALUE_LENGTH);
    }

    long owner() {
        return segment.getLong(offset + OWNER);
    }

    long from() {
        return segment.getLong(offset + STAMP) >>> FLAG_BITS;
    }

    long until() {
        return segment.getLong(offset + UNTIL);
    }

    void setUntil(long sequence) {
        segment.putLong(offset + UNTIL, sequence);
    }

    /** Returns true if RocksDB alone gives a wrong answer for the key at this sequence number. */
    boolean isDeferredAt(long sequence) {
        return sequence < until() && from() <= sequence;
    }

    boolean is(long flag) {
        return (segment.getLong(offset + STAMP) & flag) != 0;
    }

    void set(long flag) {
        segment.putLong(offset + STAMP, segment.getLong(offset + STAMP) | flag);
    }

    void clear(long flag) {
        segment.putLong(offset + STAMP, segment.getLong(offset + STAMP) & ~flag);
    }

    Bytes key() {
        byte[] key = new byte[keyLength()];
        segment.get(offset + HEADER_BYTES, key);
        return Bytes.wrap(key);
    }

    Bytes value() {
        byte[] value = new byte[valueLength()];
        segment.get(offset + HEADER_BYTES + keyLength(), value);
        return Bytes.wrap(value);
    }

    /** @param scratch is at least as long as any row */
    boolean hasKey(long owner, Bytes key, byte[] scratch) {
        if (owner() != owner || keyLength() != key.length()) {
            return false;
        }
        segment.get(offset + HEADER_BYTES, scratch, 0, key.length());
        return key.equals(Bytes.wrap(scratch, 0, key.length()));
    }

    void writeKey(long owner, int hash, Bytes key, byte[] scratch) {
        key.copyTo(scratch, 0);
        segment.putInt(offset, hash)
                .putChar(offset + KEY_LENGTH, (char) key.length())
                .putLong(offset + OWNER, owner)
                .put(offset + HEADER_BYTES, scratch, 0, key.length());
    }

    /** Makes this the newest version of its key. The value must leave the row's size as it is, unless the row is new. */
    void writeValue(Bytes value, long from, long until, boolean wasRead, byte[] scratch) {
        value.copyTo(scratch, 0);
        segment.putChar(offset + VALUE_LENGTH, (char) value.length())
                .putLong(offset + STAMP, from << FLAG_BITS | (wasRead ? WAS_READ : 0))
                .putLong(offset + UNTIL, until)
                .put(offset + HEADER_BYTES + keyLength(), scratch, 0, value.length());
    }
}
