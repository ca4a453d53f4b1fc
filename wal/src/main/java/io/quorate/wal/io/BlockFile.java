package io.quorate.wal.io;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * One file, written and read at offsets. What was written is visible to readers at once, and survives a power loss only after
 * {@link #sync}; before that a crash may keep any of its sectors, and the file's length may be an old one.
 *
 * <p>Reading is thread-safe; writing, cutting and syncing is for one thread at a time. An interrupt ends none of them.
 */
public interface BlockFile extends Closeable {
    /** In bytes. */
    long size() throws IOException;

    /**
     * Fills the buffer from an offset, or up to the end of the file.
     *
     * @return bytes read, 0 at or beyond the end
     */
    int read(ByteBuffer into, long offset) throws IOException;

    /** A part of the file; zeros stand for what lies behind its end. */
    default byte[] read(long offset, int length) throws IOException {
        byte[] bytes = new byte[length];
        read(ByteBuffer.wrap(bytes), offset);
        return bytes;
    }

    /**
     * Writes all of a part of an array. A gap between the end of the file and the offset reads as zeros.
     *
     * @throws DurabilityException if not all of it was written; any part of it may be there
     */
    void write(byte[] bytes, int from, int length, long offset) throws IOException;

    /** Cuts the file; what is written behind the cut later follows zeros. */
    void truncate(long size) throws IOException;

    /**
     * Makes content and length durable.
     *
     * @throws DurabilityException if that failed; it must not be tried again, see {@link DurabilityException}
     */
    void sync() throws IOException;
}
