package io.quorate.wal.segment;

import io.quorate.wal.io.BlockFile;
import io.quorate.wal.io.Directory;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.recovery.LogGap;
import io.quorate.wal.recovery.RecordScan;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/** Finds the intact entries of a closed log, before and after any damage. It holds one segment in memory at a time. */
public final class IntactEntries {

    private static final int HEADER_BYTES = SegmentFormat.ENTRY_HEADER_BYTES + LogRecord.HEADER_BYTES;

    /** Takes the entries and the gaps between them, in their order. */
    public interface Visitor {
        /** Takes an intact entry. */
        void visit(LogEntry entry, EntryPosition position) throws IOException;

        /** Takes a gap, whose remains begin where the payload of its first entry does. */
        void skipped(LogGap gap) throws IOException;
    }

    private IntactEntries() {}

    /** Reads all segments in a directory. */
    public static void read(Directory directory, Visitor visitor) throws IOException {
        List<String> names = SegmentFiles.list(directory);
        for (int i = 0; i < names.size(); i++) {
            long last = i + 1 < names.size() ? SegmentFormat.firstLsnOf(names.get(i + 1)) - 1 : LogGap.UNKNOWN;
            try (BlockFile file = directory.open(names.get(i))) {
                Segment segment = new Segment(names.get(i), Bytes.wrap(file.read(0, Math.toIntExact(file.size()))));
                segment.read(SegmentFooter.read(file), last, visitor);
            }
        }
    }

    /** Returns true if any intact entry after the broken one at an offset passes a test. It reads the rest of the file. */
    static boolean anyAfter(BlockFile file, long offset, long brokenLsn, Predicate<LogEntry> test) throws IOException {
        Bytes rest = Bytes.wrap(file.read(offset, Math.toIntExact(file.size() - offset)));
        for (RecordScan.Stretch stretch : RecordScan.of(new Segment("", rest), 0, rest.length(), brokenLsn)) {
            for (int at = (int) stretch.offset(); stretch.intact() && at < stretch.end(); at += rest.intAt(at)) {
                if (test.test(EntryFrame.decode(rest, at))) {
                    return true;
                }
            }
        }
        return false;
    }

    private record Segment(String name, Bytes bytes) implements RecordScan.Format {

        /** @param last the entry before the next segment */
        void read(Optional<SegmentFooter> footer, long last, Visitor visitor) throws IOException {
            long end = footer.map(found -> found.summary().end()).orElseGet(this::endOfEntries);
            long reached = SegmentFormat.firstLsnOf(name) - 1;
            for (RecordScan.Stretch stretch : RecordScan.of(this, SegmentFormat.ENTRIES, end, reached + 1)) {
                if (stretch.intact()) {
                    deliver(stretch, visitor);
                } else if (stretch.first() > last || stretch.end() - stretch.offset() < HEADER_BYTES) {
                    break; // This is a damaged footer or sync mark.
                } else {
                    visitor.skipped(gapOf(stretch, last));
                }
                reached = Math.min(stretch.last(), last);
            }
            if (reached < last && last != LogGap.UNKNOWN) {
                visitor.skipped(LogGap.missing(reached + 1, last, "after " + name));
            }
        }

        private long endOfEntries() {
            int end = bytes.length();
            while (end > SegmentFormat.ENTRIES && bytes.at(end - 1) == 0) {
                end--;
            }
            for (int at = end - SyncMark.BYTES; at < end && at + SyncMark.BYTES <= bytes.length(); at++) {
                if (at >= SegmentFormat.ENTRIES
                        && bytes.slice(at, SyncMark.BYTES).equals(Bytes.wrap(SyncMark.encode(at)))) {
                    return at;
                }
            }
            return end;
        }

        private void deliver(RecordScan.Stretch stretch, Visitor visitor) throws IOException {
            Lsn segment = new Lsn(SegmentFormat.firstLsnOf(name));
            for (int at = (int) stretch.offset(); at < stretch.end(); at += bytes.intAt(at)) {
                visitor.visit(EntryFrame.decode(bytes, at), new EntryPosition(segment, at, bytes.intAt(at)));
            }
        }

        private LogGap gapOf(RecordScan.Stretch stretch, long last) {
            int end = (int) Math.min(stretch.end(), bytes.length());
            int payload = (int) Math.min(stretch.offset() + HEADER_BYTES, end);
            return new LogGap(
                    stretch.end() > end ? LogGap.Kind.MISSING : LogGap.Kind.DAMAGED,
                    stretch.first(),
                    Math.min(stretch.last(), last),
                    name + " at byte " + stretch.offset(),
                    bytes.slice(payload, end - payload));
        }

        @Override
        public int leastBytes() {
            return HEADER_BYTES;
        }

        @Override
        public long lengthAt(long offset) {
            return offset + EntryFrame.PREFIX_BYTES > bytes.length() ? 0 : EntryFrame.lengthAt(bytes, (int) offset);
        }

        @Override
        public List<Long> possibleLengthsAt(long offset) {
            int header = SegmentFormat.ENTRY_HEADER_BYTES;
            return offset + EntryFrame.PREFIX_BYTES > bytes.length()
                    ? List.of()
                    : List.of((long) bytes.intAt((int) offset), (long) header + bytes.intAt((int) offset + header));
        }

        @Override
        public OptionalLong numberAt(long offset) {
            try {
                return lengthAt(offset) == 0
                        ? OptionalLong.empty()
                        : OptionalLong.of(
                                EntryFrame.decode(bytes, (int) offset).lsn().value());
            } catch (CorruptFormatException | IllegalArgumentException damaged) {
                return OptionalLong.empty();
            }
        }
    }
}
