package io.quorate.tables.codec;

import io.quorate.wal.log.Bytes;
import java.math.BigInteger;
import java.util.UUID;

/**
 * Reads the elements of a tuple in order. Each method throws {@link CodecException} if the next element is missing, damaged or of another
 * type. One thread uses a reader.
 */
public final class TupleReader {
    /** The most tuples that may lie within each other. */
    static final int MAX_DEPTH = 64;

    private final Bytes input;
    private int position;
    private int depth;

    /** Null unless there is one, because each field of each row asks. */
    FieldObserver observer;

    public TupleReader(Bytes input) {
        this.input = input;
    }

    /** Sets the observer of the records that are read from now on, and returns this. */
    public TupleReader observe(FieldObserver fields) {
        observer = fields;
        return this;
    }

    /** Whether the current tuple, which may be a nested one, has another element. */
    public boolean hasNext() {
        return position < input.length() && (depth == 0 || input.at(position) != 0 || isEscaped(position));
    }

    /** Consumes the next element if it is a null, and says whether it was. */
    public boolean nil() {
        if (!hasNext() || input.at(position) != TypeCode.NULL) {
            return false;
        }
        position += depth == 0 ? 1 : 2;
        return true;
    }

    public boolean bool() {
        return code(TypeCode.FALSE, TypeCode.TRUE, "a boolean") == TypeCode.TRUE;
    }

    public long integer() {
        int signedSize = code(TypeCode.ZERO - Long.BYTES, TypeCode.ZERO + Long.BYTES, "an integer") - TypeCode.ZERO;
        int size = Math.abs(signedSize);
        long value = signedSize < 0 ? -1 : 0;
        for (int i = take(size); i < position; i++) {
            value = value << 8 | input.at(i) & 0xff;
        }
        value += signedSize < 0 ? 1 : 0;
        if (Long.signum(value) != Integer.signum(signedSize)) {
            throw new CodecException("the integer does not fit 64 bits, or is padded");
        }
        return value;
    }

    /** An integer that must lie from {@code min} to {@code max}. */
    public long integer(long min, long max) {
        long value = integer();
        if (value < min || value > max) {
            throw new CodecException(value + " is not between " + min + " and " + max);
        }
        return value;
    }

    public BigInteger bigInteger() {
        int code = code(TypeCode.NEGATIVE_BIG, TypeCode.POSITIVE_BIG, "an integer");
        int flip = code < TypeCode.ZERO ? 0xff : 0;
        int size = Math.abs(code - TypeCode.ZERO);
        if (size > Long.BYTES) {
            size = (input.at(take(1)) ^ flip) & 0xff;
        }
        byte[] magnitude = input.slice(take(size), size).toArray();
        for (int i = 0; i < size; i++) {
            magnitude[i] ^= (byte) flip;
        }
        return new BigInteger(flip == 0 ? 1 : -1, magnitude);
    }

    public double real() {
        code(TypeCode.DOUBLE, TypeCode.DOUBLE, "a double");
        long bits = input.longAt(take(Long.BYTES));
        return Double.longBitsToDouble(bits < 0 ? bits ^ Long.MIN_VALUE : ~bits);
    }

    public UUID uuid() {
        code(TypeCode.UUID, TypeCode.UUID, "a UUID");
        return new UUID(input.longAt(take(Long.BYTES)), input.longAt(take(Long.BYTES)));
    }

    /** The result may share the input's array. */
    public Bytes bytes() {
        code(TypeCode.BYTES, TypeCode.BYTES, "bytes");
        return unescaped();
    }

    public String string() {
        code(TypeCode.STRING, TypeCode.STRING, "a string");
        Bytes utf8 = unescaped();
        String text = utf8.utf8();
        if (text.indexOf(0xfffd) >= 0 && !Bytes.utf8(text).equals(utf8)) {
            throw new CodecException("the string is not UTF-8");
        }
        return text;
    }

    /** Returns a string's UTF-8 without decoding it, unless it needs a check. The result may share the input's array. */
    public Bytes utf8() {
        int start = position;
        code(TypeCode.STRING, TypeCode.STRING, "a string");
        Bytes utf8 = unescaped();
        for (int i = 0; i < utf8.length(); i++) {
            if (utf8.at(i) < 0) {
                position = start;
                string();
                break;
            }
        }
        return utf8;
    }

    /** Enters a nested tuple. */
    public void begin() {
        code(TypeCode.NESTED, TypeCode.NESTED, "a nested tuple");
        if (++depth > MAX_DEPTH) {
            throw new CodecException("tuples are nested more than " + MAX_DEPTH + " deep");
        }
    }

    /** Checks that the current tuple has no more elements, and leaves it if it is a nested one. */
    public void end() {
        if (hasNext()) {
            throw new CodecException("there are more fields than this version knows");
        }
        if (depth > 0) {
            take(1);
            depth--;
        }
    }

    /** Passes over one element of any type that a {@link TupleWriter} writes. */
    public void skip() {
        if (nil()) {
            return;
        }
        switch (hasNext() ? input.at(position) : TypeCode.NULL) {
            case TypeCode.BYTES -> bytes();
            case TypeCode.STRING -> utf8();
            case TypeCode.DOUBLE -> real();
            case TypeCode.FALSE, TypeCode.TRUE -> bool();
            case TypeCode.UUID -> uuid();
            case TypeCode.NESTED -> {
                begin();
                while (hasNext()) {
                    skip();
                }
                end();
            }
            default -> bigInteger();
        }
    }

    /** The number of bytes read. */
    public int position() {
        return position;
    }

    /** The bytes that were not read yet. */
    public Bytes rest() {
        return input.slice(position, input.length() - position);
    }

    private int code(int min, int max, String expected) {
        if (!hasNext()) {
            throw new CodecException("expected " + expected + ", but the tuple ends");
        }
        int code = input.at(position) & 0xff;
        if (code < min || code > max) {
            throw new CodecException("expected " + expected + ", but found type code " + code);
        }
        position++;
        return code;
    }

    /** Consumes {@code size} bytes, and returns the index of the first. */
    private int take(int size) {
        if (size > input.length() - position) {
            throw new CodecException("the input ends within an element");
        }
        position += size;
        return position - size;
    }

    private boolean isEscaped(int zeroAt) {
        return zeroAt + 1 < input.length() && input.at(zeroAt + 1) == (byte) TypeCode.ESCAPE;
    }

    private Bytes unescaped() {
        int start = position;
        int zeros = 0;
        int first = input.nextZero(start);
        int end = first;
        for (; isEscaped(end); end = input.nextZero(end + 2)) {
            zeros++;
        }
        take(end - start + 1);
        if (zeros == 0) {
            return input.slice(start, end - start);
        }
        byte[] plain = new byte[end - start - zeros];
        for (int from = start, to = 0, left = zeros; from < end; left--) {
            int run = (from == start ? first : left == 0 ? end : input.nextZero(from)) - from;
            input.slice(from, run).copyTo(plain, to);
            from += run + 2;
            to += run + 1;
        }
        return Bytes.wrap(plain);
    }
}
