package io.quorate.statemachine.store.replica.outcome;

import io.quorate.statemachine.store.ChangeObserver;
import io.quorate.wal.log.Bytes;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.BinaryOperator;

/**
 * Sums up the changes of one entry. Only the last change of each key or timer counts, and the order of keys does not. Replicas of different releases
 * compare these sums, so every constant here is part of a format. An instance is owned by the thread that applies.
 */
public final class EntryEffects implements ChangeObserver {
    /** Bounds the heap. Each change of a further key counts, even if the entry overwrites it. */
    private static final int MAX_KEYS = 1 << 16;

    private static final int FIRST_SLOTS = 64;
    private static final long ROW = 1;
    private static final long TIMER = 2;
    private static final long RANGE = 3;
    private static final long ABSENT = -1;

    /** An open hash table: the hash of a key, which is never 0, is followed by that key's term of the sum. */
    private long[] table = new long[2 * FIRST_SLOTS];

    private int keys;
    private long sum;

    /** Stands for the changes up to the last {@link #keep}. */
    private long kept;

    private BinaryOperator<Bytes> comparedValues = (key, value) -> value;

    /** Sets which part of a key's value counts. */
    public void compareValuesBy(BinaryOperator<Bytes> ofApplication) {
        comparedValues = ofApplication;
    }

    @Override
    public void changed(Bytes key, Optional<Bytes> value) {
        note(hash(ROW, key), value.isPresent() ? checksum(comparedValues.apply(key, value.get())) : ABSENT);
    }

    @Override
    public void deletedRange(Bytes first, Optional<Bytes> to) {
        note(hash(RANGE, first), to.isPresent() ? checksum(to.get()) : ABSENT);
    }

    /** @param timer its due time and serial number, by which the log will name it */
    public void scheduled(Bytes id, Bytes timer, Bytes command, Bytes routingKey) {
        note(hash(TIMER, id), mix(mix(hash(TIMER, timer) + checksum(command)) + checksum(routingKey)));
    }

    public void cancelled(Bytes id) {
        note(hash(TIMER, id), ABSENT);
    }

    /** Ends one of several commands of an entry. Its changes count even if a later command overwrites them. */
    public void keep() {
        if (keys > 0) {
            kept = mix(kept + sum);
            undo();
        }
    }

    /** Returns the sum of the changes since the last call. */
    public long drain() {
        long drained = kept + sum;
        kept = 0;
        undo();
        return drained;
    }

    /** Forgets the changes since the last {@link #keep} or {@link #drain}. */
    public void undo() {
        if (keys > 0) {
            if (table.length > 2 * FIRST_SLOTS && 16 * keys < table.length || keys == MAX_KEYS) {
                table = new long[2 * FIRST_SLOTS];
            } else {
                Arrays.fill(table, 0);
            }
        }
        keys = 0;
        sum = 0;
    }

    private void note(long key, long value) {
        long term = mix(key + mix(value));
        int at = find(table, key);
        sum += term - table[at + 1];
        if (table[at] == key) {
            table[at + 1] = term;
        } else if (keys < MAX_KEYS) {
            table[at] = key;
            table[at + 1] = term;
            if (4 * ++keys > table.length) {
                grow();
            }
        }
    }

    private static int find(long[] slots, long key) {
        int at = (int) key & slots.length - 2;
        while (slots[at] != 0 && slots[at] != key) {
            at = at + 2 & slots.length - 1;
        }
        return at;
    }

    private void grow() {
        long[] larger = new long[2 * table.length];
        for (int from = 0; from < table.length; from += 2) {
            if (table[from] != 0) {
                System.arraycopy(table, from, larger, find(larger, table[from]), 2);
            }
        }
        table = larger;
    }

    private static long hash(long kind, Bytes key) {
        long hash = kind << Integer.SIZE | key.length();
        int at = 0;
        for (; at + Long.BYTES <= key.length(); at += Long.BYTES) {
            hash = mix(hash) ^ key.longAt(at);
        }
        long rest = 0;
        for (; at < key.length(); at++) {
            rest = rest << Byte.SIZE | key.at(at) & 0xff;
        }
        return mix(mix(hash) ^ rest) | 1;
    }

    private static long checksum(Bytes value) {
        return (long) value.length() << Integer.SIZE | Integer.toUnsignedLong(value.crc32c());
    }

    /** One step of SplitMix64 (Steele, Lea and Flood, 2014). */
    static long mix(long value) {
        long z = value + 0x9e3779b97f4a7c15L;
        z = (z ^ z >>> 30) * 0xbf58476d1ce4e5b9L;
        z = (z ^ z >>> 27) * 0x94d049bb133111ebL;
        return z ^ z >>> 31;
    }
}
