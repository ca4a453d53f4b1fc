package io.quorate.tables.codec;

import io.quorate.wal.log.Bytes;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.UUID;

/** Appends elements to a tuple. Tuples sort as unsigned bytes in the order of their elements. One thread uses a writer. */
public final class TupleWriter {
    private static final int MAX_INTEGER_BYTES = 255;

    /** Room for a few escapes and a following field, so that a long value makes the buffer grow only once. */
    private static final int SPARE_BYTES = 32;

    private byte[] buffer;
    private int length;
    private int depth;
    boolean keepsZeros;

    public TupleWriter() {
        this(SPARE_BYTES);
    }

    TupleWriter(int expectedBytes) {
        buffer = new byte[expectedBytes + SPARE_BYTES];
    }

    /** The exclusive end of the tuples that begin with the elements of {@code prefix}. It leaves out {@code ("a\0")} for {@code ("a")}. */
    public static Bytes endOf(Bytes prefix) {
        byte[] end = new byte[prefix.length() + 1];
        prefix.copyTo(end, 0);
        end[prefix.length()] = (byte) TypeCode.ESCAPE;
        return Bytes.wrap(end);
    }

    /** Makes records write their trailing zeros too, and returns this. */
    public TupleWriter keepingZeros() {
        keepsZeros = true;
        return this;
    }

    /** Appends a null. */
    public TupleWriter nil() {
        put(TypeCode.NULL);
        return depth == 0 ? this : put(TypeCode.ESCAPE);
    }

    public TupleWriter bool(boolean value) {
        return put(value ? TypeCode.TRUE : TypeCode.FALSE);
    }

    public TupleWriter integer(long value) {
        int size = (Long.SIZE + 7 - Long.numberOfLeadingZeros(Math.abs(value))) / 8;
        // A negative number is stored as the one's complement of its magnitude.
        return value < 0
                ? put(TypeCode.ZERO - size).put(value - 1, size)
                : put(TypeCode.ZERO + size).put(value, size);
    }

    /** @throws CodecException if the magnitude takes more than 255 bytes */
    public TupleWriter integer(BigInteger value) {
        int size = (value.abs().bitLength() + 7) / 8;
        if (size > MAX_INTEGER_BYTES) {
            throw new CodecException("the number takes " + size + " bytes, and the limit is " + MAX_INTEGER_BYTES);
        }
        int flip = value.signum() < 0 ? 0xff : 0;
        if (size > Long.BYTES) {
            put(flip == 0 ? TypeCode.POSITIVE_BIG : TypeCode.NEGATIVE_BIG).put(size ^ flip);
        } else {
            put(TypeCode.ZERO + value.signum() * size);
        }
        byte[] magnitude = value.abs().toByteArray();
        for (int i = magnitude.length - size; i < magnitude.length; i++) {
            put(magnitude[i] ^ flip);
        }
        return this;
    }

    /** Appends a double. Every NaN has the same bytes. */
    public TupleWriter real(double value) {
        long bits = Double.doubleToLongBits(value);
        return put(TypeCode.DOUBLE).put(bits < 0 ? ~bits : bits ^ Long.MIN_VALUE, Long.BYTES);
    }

    public TupleWriter uuid(UUID value) {
        return put(TypeCode.UUID)
                .put(value.getMostSignificantBits(), Long.BYTES)
                .put(value.getLeastSignificantBits(), Long.BYTES);
    }

    public TupleWriter bytes(Bytes value) {
        return put(TypeCode.BYTES).escaped(value);
    }

    /** @throws CodecException if the text has a lone surrogate, which UTF-8 cannot hold */
    public TupleWriter string(String value) {
        int chars = value.length();
        int start = put(TypeCode.STRING).length;
        reserve(chars + 1);
        for (int i = 0; i < chars; i++) {
            char c = value.charAt(i);
            if (c == 0 || c >= 0x80) {
                return escaped(utf8(value));
            }
            buffer[start + i] = (byte) c;
        }
        length += chars;
        return put(0);
    }

    /** Opens a nested tuple. */
    public TupleWriter begin() {
        depth++;
        return put(TypeCode.NESTED);
    }

    /** Closes the innermost nested tuple. */
    public TupleWriter end() {
        depth--;
        return put(0);
    }

    /** Appends bytes as they are, such as elements that were encoded before. */
    public TupleWriter raw(Bytes encoded) {
        reserve(encoded.length());
        encoded.copyTo(buffer, length);
        length += encoded.length();
        return this;
    }

    /** The number of bytes written. */
    public int length() {
        return length;
    }

    /** A copy of what was written; the writer can go on. */
    public Bytes toBytes() {
        return Bytes.wrap(Arrays.copyOf(buffer, length));
    }

    /** Returns what was written, without a copy unless much of the buffer is unused. The writer must not be used again. */
    Bytes finish() {
        return buffer.length - length <= 2 * SPARE_BYTES && length > 2 * SPARE_BYTES
                ? Bytes.wrap(buffer, 0, length)
                : toBytes();
    }

    /** Removes and returns the bytes from {@code start} on. */
    public Bytes cut(int start) {
        Bytes tail = Bytes.wrap(Arrays.copyOfRange(buffer, start, length));
        length = start;
        return tail;
    }

    private static Bytes utf8(String text) {
        for (int i = 0; i < text.length(); ) {
            int point = text.codePointAt(i);
            if (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE) {
                throw new CodecException("the text has a lone surrogate at index " + i);
            }
            i += Character.charCount(point);
        }
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Appends the bytes with their zeros escaped, and then the terminator. */
    private TupleWriter escaped(Bytes value) {
        if (value.length() >= buffer.length - length) {
            reserve(value.length() + SPARE_BYTES);
        }
        int from = 0;
        for (int zero = value.nextZero(0); zero < value.length(); zero = value.nextZero(from)) {
            raw(value.slice(from, zero + 1 - from)).put(TypeCode.ESCAPE);
            from = zero + 1;
        }
        return raw(value.slice(from, value.length() - from)).put(0);
    }

    private TupleWriter put(int value) {
        reserve(1);
        buffer[length++] = (byte) value;
        return this;
    }

    private TupleWriter put(long value, int size) {
        reserve(size);
        for (int shift = 8 * (size - 1); shift >= 0; shift -= 8) {
            buffer[length++] = (byte) (value >>> shift);
        }
        return this;
    }

    private void reserve(int more) {
        if (more > buffer.length - length) {
            buffer = Arrays.copyOf(buffer, Math.max(Math.addExact(length, more), 2 * buffer.length));
        }
    }
}
