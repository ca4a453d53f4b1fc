package io.quorate.wal.codec;

import io.quorate.wal.log.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.function.BiConsumer;

/** Writes what a {@link Decoder} reads. It keeps large byte strings by reference, so that only the final array copies them. */
public final class Encoder {
    static final int MAX_ELEMENTS = 1 << 20;
    static final int MAX_TEXT_BYTES = 4096;

    /** Copying a shorter byte string twice costs less than tracking it. */
    private static final int INLINE_BYTES = 256;

    private final List<Bytes> parts = new ArrayList<>(4);
    private byte[] buffer = new byte[96];
    /** The buffer's bytes from {@code start} to {@code end} are not in {@link #parts} yet. */
    private int start;

    private int end;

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
        while ((rest & ~0x7fL) != 0) {
            u8((int) rest | 0x80);
            rest >>>= 7;
        }
        return u8((int) rest);
    }

    /** Writes eight bytes, big-endian. */
    public Encoder u64(long value) {
        reserve(Long.BYTES);
        ByteBuffer.wrap(buffer).putLong(end, value);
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
            reserve(value.length());
            value.copyTo(buffer, end);
            end += value.length();
        } else {
            endPart();
            parts.add(value);
        }
        return this;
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
        return Bytes.wrap(toArray(0, Integer.MAX_VALUE));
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
            parts.add(Bytes.wrap(buffer, start, end - start));
            start = end;
        }
    }

    private void reserve(int bytes) {
        if (buffer.length - end < bytes) {
            buffer = Arrays.copyOfRange(buffer, start, start + 2 * (end - start + bytes) + 64);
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
