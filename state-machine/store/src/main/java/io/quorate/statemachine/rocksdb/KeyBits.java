package io.quorate.statemachine.rocksdb;

import io.quorate.wal.log.Bytes;

/**
 * A set of keys that may also claim others: one bit for each hash. It is small enough to stay in the processor's cache, so it spares a scan most
 * lookups while few rows are dirty. One thread adds keys, and must publish them to the readers.
 */
final class KeyBits {
    private static final int HASH_BITS = 17;

    private final long[] words = new long[(1 << HASH_BITS) / Long.SIZE];

    void add(Bytes key) {
        int bit = bitOf(key);
        words[bit / Long.SIZE] |= 1L << bit % Long.SIZE;
    }

    boolean mayHave(Bytes key) {
        int bit = bitOf(key);
        return (words[bit / Long.SIZE] & 1L << bit % Long.SIZE) != 0;
    }

    private static int bitOf(Bytes key) {
        return (int) (RowCache.hash(0, key) >>> Long.SIZE - HASH_BITS);
    }
}
