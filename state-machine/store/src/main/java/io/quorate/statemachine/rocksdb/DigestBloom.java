package io.quorate.statemachine.rocksdb;

import io.quorate.wal.log.Bytes;
import java.nio.ByteBuffer;

/**
 * A Bloom filter of a fixed size for digests of 16 bytes, in native memory. The first half of a digest chooses a cache line, and the second
 * half one bit in each of its eight words. When it is full, about 0.1% of the missing digests pass. Not thread-safe.
 */
final class DigestBloom implements AutoCloseable {
    /** A larger filter has a multiple of this size. */
    static final int PAGE_BYTES = 1 << 20;

    private static final int BYTES_PER_KEY = 2;

    /** Below one page, so that the first filters of a growing segment add hardly any false positives. */
    private static final int SMALL_BYTES_PER_KEY = 4;

    private static final int LINE_BYTES = 64;
    private static final int BITS_PER_CHOICE = 6;

    private final NativeBuffer memory;
    private final ByteBuffer lines;
    private final int sizeBytes;
    private long freeKeys;

    /** @param sizeBytes a result of {@link #rounded} */
    DigestBloom(int sizeBytes) {
        this.sizeBytes = sizeBytes;
        this.memory = new NativeBuffer(sizeBytes);
        this.lines = memory.bytes();
        this.freeKeys = sizeBytes / (sizeBytes < PAGE_BYTES ? SMALL_BYTES_PER_KEY : BYTES_PER_KEY);
    }

    /** Returns the size that so many keys fill. */
    static long bytesFor(long keys) {
        return Math.max(keys * BYTES_PER_KEY, Math.min(keys * SMALL_BYTES_PER_KEY, PAGE_BYTES));
    }

    /** Returns the next possible size. */
    static int rounded(int sizeBytes) {
        int unit = sizeBytes < PAGE_BYTES ? LINE_BYTES : PAGE_BYTES;
        return Math.ceilDiv(sizeBytes, unit) * unit;
    }

    int sizeBytes() {
        return sizeBytes;
    }

    /** A full filter still takes keys, but lets ever more missing ones pass. */
    boolean isFull() {
        return freeKeys <= 0;
    }

    void add(Bytes digest) {
        int line = lineOf(digest);
        long choices = digest.longAt(Long.BYTES);
        for (int word = 0; word < LINE_BYTES; word += Long.BYTES) {
            lines.putLong(line + word, lines.getLong(line + word) | 1L << choices);
            choices >>>= BITS_PER_CHOICE;
        }
        freeKeys--;
    }

    /** It reads all words without a branch, so the processor can wait for the lines of several filters at once. */
    boolean mayHave(Bytes digest) {
        int line = lineOf(digest);
        long choices = digest.longAt(Long.BYTES);
        long all = 1;
        for (int word = 0; word < LINE_BYTES; word += Long.BYTES) {
            all &= lines.getLong(line + word) >>> choices;
            choices >>>= BITS_PER_CHOICE;
        }
        return all != 0;
    }

    /** Returns the offset of a line. It ignores the first bytes, because a scan adds digests in their order. */
    private int lineOf(Bytes digest) {
        long fraction = Integer.toUnsignedLong(digest.intAt(Integer.BYTES));
        return (int) (fraction * (sizeBytes / LINE_BYTES) >>> Integer.SIZE) * LINE_BYTES;
    }

    @Override
    public void close() {
        memory.close();
    }
}
