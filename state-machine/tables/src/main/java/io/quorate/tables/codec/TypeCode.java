package io.quorate.tables.codec;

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

    private TypeCode() {}
}
