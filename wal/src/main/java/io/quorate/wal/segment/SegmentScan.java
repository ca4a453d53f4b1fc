package io.quorate.wal.segment;

import io.quorate.wal.io.BlockFile;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.LogEntry;
import java.io.IOException;
import java.util.Optional;

/** Reads a segment from its first entry on, as far as entries are intact and follow each other. */
final class SegmentScan {
    private SegmentScan() {}

    /**
     * @param end where the entries end at the latest
     * @param contents takes them in; its end says how far they go
     * @return why that is not the whole, or empty if it is
     */
    static Optional<CorruptFormatException> read(BlockFile file, long end, SegmentContents contents)
            throws IOException {
        EntryCursor cursor = EntryCursor.passing(file, contents.summary().end(), end);
        try {
            while (cursor.advance()) {
                take(cursor.entry(), contents);
            }
            return Optional.empty();
        } catch (CorruptFormatException stop) {
            return Optional.of(stop);
        }
    }

    /** @throws CorruptFormatException if an entry that was read cannot follow those before it */
    static void take(LogEntry entry, SegmentContents contents) {
        try {
            contents.add(entry);
        } catch (IllegalArgumentException outOfOrder) {
            throw new CorruptFormatException(outOfOrder.getMessage(), outOfOrder);
        }
    }
}
