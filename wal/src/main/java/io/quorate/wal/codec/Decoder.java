package io.quorate.wal.codec;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;

/** Reads what an {@link Encoder} wrote. Every method throws a {@link CorruptFormatException} if the bytes do not fit. */
public final class Decoder {
    /** Far beyond any real slot or round, and small enough that arithmetic on a decoded one cannot overflow. */
    private static final long MAX_COUNTER = 1L << 61;

    /** A byte string shares the input's array only if it is at least this fraction of it, which bounds the memory that it pins. */
    private static final int SHARED_FRACTION = 8;

    private final String what;
    private final Bytes input;
    private int at;

    private Decoder(String what, Bytes input) {
        this.what = what;
        this.input = input;
    }

    /**
     * Reads one value that takes up all of the input.
     *
     * @param what names the value in errors
     * @throws CorruptFormatException also if a constructor refuses what was read
     */
    public static <T> T decode(String what, Bytes input, Function<Decoder, T> reader) {
        Decoder in = new Decoder(what, input);
        T value;
        try {
            value = reader.apply(in);
        } catch (IllegalArgumentException e) {
            throw new CorruptFormatException(in.locate(e.getMessage()), e);
        }
        if (in.remaining() > 0) {
            throw in.corrupt(in.remaining() + " bytes follow its end");
        }
        return value;
    }

    /** Returns an exception that names the value and the current position. */
    public CorruptFormatException corrupt(String problem) {
        return new CorruptFormatException(locate(problem));
    }

    /** Reads a byte, from 0 to 255. */
    public int u8() {
        return input.at(take(1)) & 0xff;
    }

    /** Reads a byte that must be 0 or 1. */
    public boolean flag() {
        return within(u8(), 0, 1) == 1;
    }

    /** Reads any number. */
    public long number() {
        long bits = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            int next = u8();
            if (shift == 63 && next > 1 || shift > 0 && next == 0) {
                break;
            }
            bits |= (next & 0x7fL) << shift;
            if (next < 0x80) {
                return bits >>> 1 ^ -(bits & 1);
            }
        }
        throw corrupt("a number is too long");
    }

    /** Reads a number that must fit an {@code int}. */
    public int integer() {
        return (int) within(number(), Integer.MIN_VALUE, Integer.MAX_VALUE);
    }

    /** Reads a slot, round or similar number, which may be -1 for none. */
    public long counter() {
        return within(number(), -1, MAX_COUNTER);
    }

    /** Reads eight bytes. */
    public long u64() {
        return input.longAt(take(Long.BYTES));
    }

    /** Reads sixteen bytes. */
    public UUID uuid() {
        return new UUID(u64(), u64());
    }

    /** Reads a byte string, without copying it unless it is a small part of the input. */
    public Bytes bytes() {
        Bytes slice = slice(Integer.MAX_VALUE);
        return slice.length() < input.length() / SHARED_FRACTION ? slice.compact() : slice;
    }

    /** Reads a text of at most 4,096 bytes. */
    public String text() {
        Bytes utf8 = slice(Encoder.MAX_TEXT_BYTES);
        String text = utf8.utf8();
        if (!Bytes.utf8(text).equals(utf8)) {
            throw corrupt("a text is not UTF-8");
        }
        return text;
    }

    /** Reads a list whose elements take at least one byte each. */
    public <T> List<T> list(Function<Decoder, T> reader) {
        long count = within(number(), 0, Math.min(Encoder.MAX_ELEMENTS, remaining()));
        List<T> elements = new ArrayList<>();
        for (long i = 0; i < count; i++) {
            elements.add(reader.apply(this));
        }
        return elements;
    }

    private Bytes slice(int maxBytes) {
        int length = (int) within(number(), 0, maxBytes);
        return input.slice(take(length), length);
    }

    private int take(int bytes) {
        if (bytes > remaining()) {
            throw corrupt("it needs " + bytes + " more bytes, but only " + remaining() + " are left");
        }
        at += bytes;
        return at - bytes;
    }

    private long within(long value, long min, long max) {
        if (value < min || value > max) {
            throw corrupt("the number " + value + " is not between " + min + " and " + max);
        }
        return value;
    }

    private int remaining() {
        return input.length() - at;
    }

    private String locate(String problem) {
        return what + " cannot be read at byte " + at + " of " + input.length() + ": " + problem;
    }
}
