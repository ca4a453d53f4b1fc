package io.quorate.wal.segment;

import io.quorate.wal.io.BlockFile;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.LogEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Walks over the entries of a segment. They are copied once, from the file into arrays that they share. For one thread at a time.
 */
final class EntryCursor {
    private static final int CHUNK_BYTES = 256 << 10;

    private final BlockFile file;
    private final long end;
    private Bytes chunk = Bytes.EMPTY;
    /** Offset in the file where the chunk begins. */
    private long chunkAt;
    /** Where the next entry begins, in the chunk. */
    private int at;

    private LogEntry entry;
    /** That chunks are read into, one over the other, if they fit. */
    private Optional<ByteBuffer> room = Optional.empty();

    /**
     * @param offset where an entry begins
     * @param end where the last one ends
     */
    EntryCursor(BlockFile file, long offset, long end) {
        this.file = file;
        this.chunkAt = offset;
        this.end = end;
    }

    /** For who keeps no entry: each is good only until the next {@link #advance}, and one array does for all. */
    static EntryCursor passing(BlockFile file, long offset, long end) {
        EntryCursor cursor = new EntryCursor(file, offset, end);
        cursor.room = Optional.of(ByteBuffer.allocate(CHUNK_BYTES));
        return cursor;
    }

    /**
     * Goes to the next entry.
     *
     * @return false if there is none
     * @throws CorruptFormatException if what is there is not an intact entry; {@link #offset} still says where
     */
    boolean advance() throws IOException {
        if (offset() >= end) {
            return false;
        }
        if (!has(EntryFrame.PREFIX_BYTES)) {
            throw new CorruptFormatException("the entries end inside the header of one");
        }
        int length = EntryFrame.lengthAt(chunk, at);
        if (length == 0) {
            throw new CorruptFormatException("no entry begins here: its lengths are " + chunk.intAt(at) + " and "
                    + chunk.intAt(at + SegmentFormat.ENTRY_HEADER_BYTES));
        }
        if (!has(length)) {
            throw new CorruptFormatException("the entries end inside one of " + length + " bytes");
        }
        entry = EntryFrame.decode(chunk, at);
        at += length;
        return true;
    }

    /** The one that {@link #advance} went to. */
    LogEntry entry() {
        return entry;
    }

    /** Behind the entry that {@link #advance} went to. */
    long offset() {
        return chunkAt + at;
    }

    /** Whether that many bytes follow, which are in the chunk then. */
    private boolean has(int bytes) throws IOException {
        if (chunk.length() - at >= bytes) {
            return true;
        }
        long from = offset();
        if (end - from < bytes) {
            return false;
        }
        int length = (int) Math.min(end - from, Math.max(bytes, CHUNK_BYTES));
        ByteBuffer fresh = room.filter(own -> own.capacity() >= length)
                .map(own -> own.clear().limit(length))
                .orElseGet(() -> ByteBuffer.allocate(length));
        file.read(fresh, from);
        chunk = Bytes.wrap(fresh.flip());
        chunkAt = from;
        at = 0;
        return chunk.length() >= bytes;
    }
}
