package io.quorate.wal.merge;

import java.util.Locale;

/** What a key of a multi-master shard holds. The order of the constants is part of the stored format. */
public enum DataType {
    /** Opaque bytes, merged by the shard's {@link ConflictPolicy}. */
    VALUE,
    /** A 64-bit sum to which concurrent increments all contribute. */
    COUNTER,
    /** A set in which an addition wins over a concurrent removal. */
    SET,
    /** Fields with values. A put wins over a concurrent removal, and the later of two concurrent puts wins. */
    MAP;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
