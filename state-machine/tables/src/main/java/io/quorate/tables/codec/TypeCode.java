package io.quorate.tables.codec;

import io.quorate.wal.log.Bytes;

/** The first byte of each element, as FoundationDB's design/tuple.md assigns them. */
final class TypeCode {
    static final int NULL = 0x00;
    static final int BYTES = 0x01;
    static final int STRING = 0x02;
    static final int NESTED = 0x05;
    static final int NEGATIVE_BIG = 0x0b;

    /** An integer of up to eight bytes has this code plus its length, or minus its length if it is negative. */
    static final int ZERO = 0x14;

    static final int POSITIVE_BIG = 0x1d;
    static final int DOUBLE = 0x21;
    static final int FALSE = 0x26;
    static final int TRUE = 0x27;
    static final int UUID = 0x30;

    /** Follows a zero byte that does not end its string or nested tuple. No element begins with it. */
    static final int ESCAPE = 0xff;

    private static final long LOW_BITS = 0x7f7f7f7f7f7f7f7fL;

    private TypeCode() {}

    /** Returns the index of the first zero byte from an index on, or the length if there is none. It tests eight bytes at a time. */
    static int nextZero(Bytes bytes, int from) {
        int at = from;
        for (; at <= bytes.length() - Long.BYTES; at += Long.BYTES) {
            long word = bytes.longAt(at);
            long zeros = ~((word & LOW_BITS) + LOW_BITS | word | LOW_BITS); // The high bit of each zero byte.
            if (zeros != 0) {
                return at + Long.numberOfLeadingZeros(zeros) / Byte.SIZE;
            }
        }
        while (at < bytes.length() && bytes.at(at) != 0) {
            at++;
        }
        return at;
    }
}
