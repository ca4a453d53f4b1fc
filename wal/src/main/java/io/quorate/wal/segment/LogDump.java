package io.quorate.wal.segment;

import io.quorate.wal.io.BlockFile;
import io.quorate.wal.io.Directory;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Reads the entries of a log that nobody has open, and changes nothing. */
public final class LogDump {
    private final Directory directory;
    private final long from;
    private final Instant since;
    private final Predicate<LogEntry> visitor;
    /** The entry that the next segment begins with; 0 before the first one that is read. */
    private long next;

    private LogDump(Directory directory, long from, Instant since, Predicate<LogEntry> visitor) {
        this.directory = directory;
        this.from = from;
        this.since = since;
        this.visitor = visitor;
    }

    /**
     * Passes entries on, in order.
     *
     * @param since earlier entries are left out. Of a sealed segment that ends before it only the footer is read
     * @param visitor says whether to go on
     * @throws SegmentDamagedException where one is not intact, behind those that are; a torn tail is the end of the log
     */
    public static void run(Directory directory, Lsn from, Instant since, Predicate<LogEntry> visitor)
            throws IOException {
        LogDump dump = new LogDump(directory, from.value(), since, visitor);
        List<String> names = SegmentFiles.list(directory);
        for (int i = 0; i < names.size(); i++) {
            boolean isLast = i == names.size() - 1;
            boolean isBefore = !isLast && SegmentFormat.firstLsnOf(names.get(i + 1)) <= from.value();
            if (!isBefore && !dump.passesOver(names.get(i)) && !dump.segment(names.get(i), isLast)) {
                return;
            }
        }
    }

    /** Goes behind a segment if its footer says that all of it is too early: times never go back in a log. */
    private boolean passesOver(String name) throws IOException {
        try (BlockFile file = directory.open(name)) {
            Optional<SegmentSummary> early = SegmentFooter.read(file)
                    .map(SegmentFooter::summary)
                    .filter(summary -> isEarly(summary.lastTimestampMillis()));
            early.ifPresent(summary -> next = summary.lastLsn() + 1);
            return early.isPresent();
        }
    }

    private boolean isEarly(long timestampMillis) {
        return Instant.ofEpochMilli(timestampMillis).isBefore(since);
    }

    private boolean segment(String name, boolean isLast) throws IOException {
        long first = SegmentFormat.firstLsnOf(name);
        if (next > 0 && next != first) {
            throw new SegmentDamagedException(
                    directory.pathOf(name),
                    0,
                    "entries " + next + " to " + (first - 1) + " are missing before it",
                    null);
        }
        try (BlockFile file = directory.open(name)) {
            Optional<SegmentFooter> footer = SegmentFooter.read(file);
            long end = footer.isPresent() ? footer.get().summary().end() : file.size();
            SegmentContents contents = new SegmentContents(SegmentSummary.before(first));
            EntryCursor cursor = new EntryCursor(file, contents.summary().end(), end);
            try {
                while (cursor.advance()) {
                    LogEntry entry = cursor.entry();
                    SegmentScan.take(entry, contents);
                    if (entry.lsn().value() >= from && !isEarly(entry.timestampMillis()) && !visitor.test(entry)) {
                        return false;
                    }
                }
                next = contents.lastLsn() + 1;
                return true;
            } catch (CorruptFormatException stop) {
                TailVerdict tail = TailVerdict.judge(file, contents, stop.getMessage());
                if (footer.isPresent() || !isLast || tail instanceof TailVerdict.Damaged) {
                    throw new SegmentDamagedException(
                            directory.pathOf(name), contents.summary().end(), stop.getMessage(), stop);
                }
                return true;
            }
        }
    }
}
