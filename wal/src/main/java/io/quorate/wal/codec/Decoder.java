package io.quorate.wal.codec;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;

/**
 * Reads what an {@link Encoder} wrote. Every method throws a {@link CorruptFormatException} if the bytes do not fit.
 *
 * <p>The error about a malformed key-value command is its result, which writer sessions store. Replicas of different builds must agree on
 * it, so only the wording of {@link #corrupt} may change.
 */
public final class Decoder {
    /** Far beyond any real slot or round, and small enough that arithmetic on a decoded one cannot overflow. */
    private static final long MAX_COUNTER = 1L << 61;

    /** A byte string shares the input's array only if it is at least this fraction of it, which bounds the memory that it pins. */
    private static final int SHARED_FRACTION = 8;

    private static final int MAX_PREALLOCATED = 1024;

    private final String what;
    private final Bytes input;
    private int at;

    /** The caller ends with {@link #end}, unless its format allows trailing bytes. */
    public Decoder(String what, Bytes input) {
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
            throw new CorruptFormatException(what + " before byte " + in.at + ": " + e.getMessage(), e);
        }
        in.end();
        return value;
    }

    /** Checks the trailing checksum that {@link Encoder#checksum} wrote, and returns what precedes it. */
    public static Bytes verified(String what, Bytes input) {
        int end = input.length() - Integer.BYTES;
        if (end < 0 || input.crc32c(0, end) != input.intAt(end)) {
            throw new CorruptFormatException(what + " has a wrong checksum");
        }
        return input.slice(0, end);
    }

    /** Refuses bytes that have not been read. */
    public void end() {
        if (remaining() > 0) {
            throw new CorruptFormatException(what + ": " + remaining() + " bytes after its end");
        }
    }

    /** Reads a byte that must be this version. */
    public Decoder version(int known) {
        int version = u8();
        if (version != known) {
            throw CorruptFormatException.ofUnknownVersion(
                    what + " of unknown version " + version + "; this build knows " + known);
        }
        return this;
    }

    /** Returns an exception about the byte that was read last. */
    public CorruptFormatException unknownKind(int kind) {
        return new CorruptFormatException(what + " of unknown kind " + kind + " at byte " + (at - 1));
    }

    /** Returns an exception that names the value and the current position. */
    public CorruptFormatException corrupt(String problem) {
        return new CorruptFormatException(
                what + " cannot be read at byte " + at + " of " + input.length() + ": " + problem);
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

    /** Reads a byte that is an index into the constants. */
    public <T> T constant(T[] constants) {
        int index = u8();
        if (index >= constants.length) {
            throw unknownKind(index);
        }
        return constants[index];
    }

    /** Reads two bytes, from 0 to 65,535. */
    public int u16() {
        return u8() << 8 | u8();
    }

    /** Reads four bytes. */
    public int i32() {
        return input.intAt(take(Integer.BYTES));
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
        return utf8(slice(Encoder.MAX_TEXT_BYTES));
    }

    /** Reads a list whose elements take at least one byte each. */
    public <T> List<T> list(Function<Decoder, T> reader) {
        return repeat((int) within(number(), 0, Math.min(Encoder.MAX_ELEMENTS, remaining())), reader);
    }

    /** Reads so many elements, each of at least one byte. */
    public <T> List<T> repeat(int count, Function<Decoder, T> reader) {
        List<T> elements = new ArrayList<>((int) Math.min(within(count, 0, Integer.MAX_VALUE), MAX_PREALLOCATED));
        for (int i = 0; i < count; i++) {
            elements.add(reader.apply(this));
        }
        return elements;
    }

    /** Reads elements up to the end of the input. */
    public <T> List<T> untilEnd(Function<Decoder, T> reader) {
        List<T> elements = new ArrayList<>();
        while (remaining() > 0) {
            elements.add(reader.apply(this));
        }
        return elements;
    }

    /** Reads a flag, and a value if it is set. */
    public <T> Optional<T> optional(Function<Decoder, T> reader) {
        return flag() ? Optional.of(reader.apply(this)) : Optional.empty();
    }

    /** Reads so many bytes. They share the input's array, as do those of the next three methods. */
    public Bytes raw(int length) {
        return input.slice(take(length), length);
    }

    public Bytes rest() {
        return raw(remaining());
    }

    public Bytes bytes16() {
        return raw(u16());
    }

    public Bytes bytes32() {
        return raw(i32());
    }

    public String text16() {
        return utf8(bytes16());
    }

    public int remaining() {
        return input.length() - at;
    }

    private String utf8(Bytes utf8) {
        String text = utf8.utf8();
        // Malformed input always decodes to a replacement character.
        if (text.indexOf(0xfffd) >= 0 && !Bytes.utf8(text).equals(utf8)) {
            throw corrupt("a text is not UTF-8");
        }
        return text;
    }

    private Bytes slice(int maxBytes) {
        return raw((int) within(number(), 0, maxBytes));
    }

    private int take(int bytes) {
        if (bytes < 0 || bytes > remaining()) {
            throw new CorruptFormatException(
                    what + " ends within " + bytes + " bytes from byte " + at + ": it has " + input.length());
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
}
