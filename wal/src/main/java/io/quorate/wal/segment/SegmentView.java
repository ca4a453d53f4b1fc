package io.quorate.wal.segment;

import io.quorate.wal.io.BlockFile;
import io.quorate.wal.io.Directory;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.SliceLimits;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * The part of a segment that may be read: all of a sealed one, and what has been written of the open one.
 *
 * @param index empty for that of the footer
 */
record SegmentView(long firstLsn, SegmentSummary summary, Optional<SegmentIndex> index) {
    /** Entries from an LSN on that lies in it. */
    List<LogEntry> read(Directory directory, long from, SliceLimits limits) throws IOException {
        List<LogEntry> entries = new ArrayList<>();
        walk(directory, points -> points.offsetBefore(from), upTo(from, limits, entries));
        return entries;
    }

    /** The same from a file that somebody has opened; its index must be known. */
    List<LogEntry> read(BlockFile file, Path path, long from, SliceLimits limits) throws IOException {
        List<LogEntry> entries = new ArrayList<>();
        walk(file, path, index.orElseThrow().offsetBefore(from), upTo(from, limits, entries));
        return entries;
    }

    private static Visitor upTo(long from, SliceLimits limits, List<LogEntry> entries) {
        long[] bytes = {0};
        return entry -> {
            if (entries.isEmpty() && entry.lsn().value() < from) {
                return true;
            }
            if (entry.lsn().value() != from + entries.size()) {
                throw new CorruptFormatException(
                        "entry " + entry.lsn() + " ends here, and not entry " + (from + entries.size()));
            }
            bytes[0] += entry.payload().length();
            if (bytes[0] > limits.maxBytes() && !entries.isEmpty()) {
                return false;
            }
            entries.add(entry);
            return entries.size() < limits.maxEntries();
        };
    }

    /** The first entry that is as late as a time. */
    Optional<Lsn> firstAt(Directory directory, long timestampMillis) throws IOException {
        List<Lsn> found = new ArrayList<>(1);
        walk(directory, points -> points.offsetBeforeTime(timestampMillis), entry -> {
            if (entry.timestampMillis() >= timestampMillis) {
                found.add(entry.lsn());
            }
            return found.isEmpty();
        });
        return found.stream().findFirst();
    }

    private interface Visitor {
        /** @return whether to go on */
        boolean visit(LogEntry entry);
    }

    private void walk(Directory directory, ToLongFunction<SegmentIndex> start, Visitor visitor) throws IOException {
        String name = SegmentFormat.nameOf(firstLsn);
        try (BlockFile file = directory.open(name)) {
            walk(file, directory.pathOf(name), start.applyAsLong(indexOf(directory, file)), visitor);
        }
    }

    private void walk(BlockFile file, Path path, long start, Visitor visitor) throws IOException {
        EntryCursor cursor = new EntryCursor(file, start, summary.end());
        try {
            while (cursor.advance() && visitor.visit(cursor.entry())) {
                // the visitor keeps what it needs
            }
        } catch (CorruptFormatException e) {
            throw new SegmentDamagedException(path, cursor.offset(), e.getMessage(), e);
        }
    }

    private SegmentIndex indexOf(Directory directory, BlockFile file) throws IOException {
        if (index.isPresent()) {
            return index.get();
        }
        return SegmentFooter.read(file)
                .orElseThrow(() -> new SegmentDamagedException(
                        directory.pathOf(SegmentFormat.nameOf(firstLsn)),
                        summary.end(),
                        "its footer is not intact any more",
                        null))
                .index();
    }
}
