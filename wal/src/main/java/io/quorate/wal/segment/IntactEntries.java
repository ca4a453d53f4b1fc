package io.quorate.wal.segment;

import io.quorate.wal.io.BlockFile;
import io.quorate.wal.io.Directory;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.LogEntry;
import java.io.IOException;
import java.util.Optional;

/** Finds the intact entries of a closed log, before and after any damage. It holds one segment in memory at a time. API: internal. */
public final class IntactEntries {
    /** Takes the entries in their order, possibly with gaps. */
    public interface Visitor {
        void visit(LogEntry entry) throws IOException;
    }

    private IntactEntries() {}

    public static void read(Directory directory, Visitor visitor) throws IOException {
        for (String name : LogCheck.segments(directory)) {
            try (BlockFile file = directory.open(name)) {
                Bytes bytes = Bytes.wrap(file.read(0, Math.toIntExact(file.size())));
                int at = SegmentFormat.ENTRIES;
                while (at + EntryFrame.PREFIX_BYTES <= bytes.length()) {
                    int length = EntryFrame.lengthAt(bytes, at);
                    Optional<LogEntry> entry =
                            length > 0 && length <= bytes.length() - at ? decode(bytes, at) : Optional.empty();
                    if (entry.isPresent()) {
                        visitor.visit(entry.get());
                    }
                    at += Math.max(1, length);
                }
            }
        }
    }

    private static Optional<LogEntry> decode(Bytes bytes, int at) {
        try {
            return Optional.of(EntryFrame.decode(bytes, at));
        } catch (CorruptFormatException damaged) {
            return Optional.empty();
        }
    }
}
