package io.quorate.wal.segment;

import io.quorate.wal.io.BlockFile;
import io.quorate.wal.io.Directory;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * Where an entry lies in the files of a {@link SegmentedLog}, for a user that keeps its own index. Reading by position reads only that
 * entry, and needs no open log.
 *
 * @param segment the first entry of its segment, see {@link SegmentedLog#segmentStart}
 * @param offset in the segment's file, in bytes
 * @param bytes its length in the file
 */
public record EntryPosition(Lsn segment, int offset, int bytes) {
    /** The offset of a segment's first entry. The others follow without gaps. */
    public static final int FIRST_OFFSET = SegmentFormat.ENTRIES;

    /** Returns the length that an entry with this record has in a file. */
    public static int bytesOf(LogRecord record) {
        return EntryFrame.lengthOf(record);
    }

    /** Returns the path of the segment's file. */
    public Path file(Directory directory) {
        return directory.pathOf(SegmentFormat.nameOf(segment.value()));
    }

    /**
     * Opens the segment's file, which the caller must close.
     *
     * @throws NoSuchFileException if the segment was deleted
     */
    public BlockFile open(Directory directory) throws IOException {
        try {
            return directory.open(SegmentFormat.nameOf(segment.value()));
        } catch (NoSuchFileException perhapsLocalized) {
            return directory.open(SegmentFiles.nameOf(directory, segment.value()));
        }
    }

    /**
     * Reads the entry from the segment's open file into an array of its own.
     *
     * @throws SegmentDamagedException if no intact entry of this length is there
     */
    public LogEntry read(Directory directory, BlockFile file) throws IOException {
        try {
            Bytes frame = Bytes.wrap(file.read(offset, bytes));
            if (EntryFrame.lengthAt(frame, 0) != bytes) {
                throw new CorruptFormatException("no entry of " + bytes + " bytes begins here");
            }
            return EntryFrame.decode(frame, 0);
        } catch (CorruptFormatException e) {
            throw new SegmentDamagedException(file(directory), offset, e.getMessage(), e);
        }
    }
}
