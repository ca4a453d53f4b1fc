package io.quorate.wal.codec;

import io.quorate.wal.log.Bytes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiConsumer;

/** Writes what a {@link Decoder} reads. It keeps large byte strings by reference, so that only the final array copies them. */
public final class Encoder {
    static final int MAX_ELEMENTS = 1 << 20;
    static final int MAX_TEXT_BYTES = 4096;
    private static final int MAX_ARRAY_BYTES = Integer.MAX_VALUE - 8;

    /** Copying a shorter byte string twice costs less than tracking it. */
    private static final int INLINE_BYTES = 256;

    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private List<Bytes> parts = List.of();
    private byte[] buffer;
    /** The buffer's bytes from {@code start} to {@code end} are not in {@link #parts} yet. */
    private int start;

    private int end;

    public Encoder() {
        this(96);
    }

    /** @param capacity the expected size; if it is exact, {@link #toBytes} copies nothing */
    public Encoder(int capacity) {
        buffer = new byte[capacity];
    }

    /** Writes the low eight bits. */
    public Encoder u8(int value) {
        reserve(1);
        buffer[end++] = (byte) value;
        return this;
    }

    /** Writes one byte, 0 or 1. */
    public Encoder flag(boolean value) {
        return u8(value ? 1 : 0);
    }

    /** Writes a zigzag varint: seven bits in each byte, low bits first, with the sign in the lowest bit. */
    public Encoder number(long value) {
        long rest = value << 1 ^ value >> 63;
        reserve((Long.SIZE + 6 - Long.numberOfLeadingZeros(rest | 1)) / 7);
        while ((rest & ~0x7fL) != 0) {
            buffer[end++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        buffer[end++] = (byte) rest;
        return this;
    }

    /** Writes the low sixteen bits, big-endian. */
    public Encoder u16(int value) {
        return u8(value >> 8).u8(value);
    }

    /** Writes four bytes, big-endian. */
    public Encoder i32(int value) {
        reserve(Integer.BYTES);
        INT.set(buffer, end, value);
        end += Integer.BYTES;
        return this;
    }

    /** Overwrites four bytes. Nothing may have been kept by reference. */
    public Encoder i32At(int offset, int value) {
        INT.set(buffer, Objects.checkFromIndexSize(offset, Integer.BYTES, parts.isEmpty() ? end : 0), value);
        return this;
    }

    /** Writes eight bytes, big-endian. */
    public Encoder u64(long value) {
        reserve(Long.BYTES);
        LONG.set(buffer, end, value);
        end += Long.BYTES;
        return this;
    }

    /** Writes sixteen bytes. */
    public Encoder uuid(UUID value) {
        return u64(value.getMostSignificantBits()).u64(value.getLeastSignificantBits());
    }

    /** Writes the length and the bytes. */
    public Encoder bytes(Bytes value) {
        number(value.length());
        if (value.length() <= INLINE_BYTES) {
            return raw(value);
        }
        endPart();
        parts.add(value);
        return this;
    }

    /** Copies the bytes, without a length. */
    public Encoder raw(Bytes value) {
        reserve(value.length());
        value.copyTo(buffer, end);
        end += value.length();
        return this;
    }

    /** Writes a length of two bytes, and the bytes. */
    public Encoder bytes16(Bytes value) {
        checkLimit("bytes", value.length(), 0xffff);
        return u16(value.length()).raw(value);
    }

    /** Writes a length of four bytes, and the bytes. */
    public Encoder bytes32(Bytes value) {
        return i32(value.length()).raw(value);
    }

    /** Writes a length of two bytes, and the text in UTF-8. A longer text is cut between two characters. */
    public Encoder text16(String value) {
        Bytes utf8 = Bytes.utf8(value);
        int length = Math.min(utf8.length(), 0xffff);
        while (length < utf8.length() && (utf8.at(length) & 0xc0) == 0x80) {
            length--;
        }
        return bytes16(utf8.slice(0, length));
    }

    /** Writes a flag, and the value if there is one. */
    public <T> Encoder optional(Optional<T> value, BiConsumer<Encoder, T> writer) {
        flag(value.isPresent());
        value.ifPresent(present -> writer.accept(this, present));
        return this;
    }

    /** Writes the CRC32C of all that was written. */
    public Encoder checksum() {
        return i32(view().crc32c());
    }

    /**
     * Writes the length and the text in UTF-8.
     *
     * @throws IllegalArgumentException if it has more than 4,096 bytes
     */
    public Encoder text(String value) {
        Bytes utf8 = Bytes.utf8(value);
        checkLimit("bytes of text", utf8.length(), MAX_TEXT_BYTES);
        return bytes(utf8);
    }

    /**
     * Writes the count and the elements.
     *
     * @throws IllegalArgumentException if there are more than 2^20
     */
    public <T> Encoder list(List<T> elements, BiConsumer<Encoder, T> writer) {
        checkLimit("elements", elements.size(), MAX_ELEMENTS);
        number(elements.size());
        for (T element : elements) {
            writer.accept(this, element);
        }
        return this;
    }

    /** Returns what was written, in pieces and without copying. */
    public List<Bytes> parts() {
        endPart();
        return List.copyOf(parts);
    }

    /** Returns what was written, in one array. */
    public Bytes toBytes() {
        return view().compact();
    }

    /** As {@link #toBytes}, but the result may share a larger buffer. */
    public Bytes view() {
        return parts.isEmpty() ? Bytes.wrap(buffer, 0, end) : Bytes.wrap(toArray(0, Integer.MAX_VALUE));
    }

    /** Copies what was written into an array that has some spare bytes at its end. */
    public byte[] toArray(int spareBytes, int maxBytes) {
        endPart();
        long length = spareBytes;
        for (Bytes part : parts) {
            length += part.length();
        }
        checkLimit("bytes", length, maxBytes);
        byte[] all = new byte[(int) length];
        int at = 0;
        for (Bytes part : parts) {
            part.copyTo(all, at);
            at += part.length();
        }
        return all;
    }

    private void endPart() {
        if (end > start) {
            parts = parts.isEmpty() ? new ArrayList<>(4) : parts;
            parts.add(Bytes.wrap(buffer, start, end - start));
            start = end;
        }
    }

    private void reserve(int bytes) {
        if (buffer.length - end < bytes) {
            long needed = (long) end - start + bytes;
            checkLimit("bytes", needed, MAX_ARRAY_BYTES);
            byte[] larger = new byte[(int) Math.min(MAX_ARRAY_BYTES, Math.max(needed, 2L * (end - start)) + 64)];
            System.arraycopy(buffer, start, larger, 0, end - start);
            buffer = larger;
            end -= start;
            start = 0;
        }
    }

    private static void checkLimit(String what, long count, int limit) {
        if (count > limit) {
            throw new IllegalArgumentException("cannot encode " + count + " " + what + "; the limit is " + limit);
        }
    }
}
