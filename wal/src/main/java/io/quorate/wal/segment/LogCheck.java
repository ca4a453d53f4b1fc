package io.quorate.wal.segment;

import io.quorate.wal.io.BlockFile;
import io.quorate.wal.io.Directory;
import io.quorate.wal.io.DiskErrors;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.UnsupportedVersionException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** Reads every byte of a log that nobody has open, and changes nothing. */
public final class LogCheck {
    private final Directory directory;
    private Optional<LogIdentity> identity = Optional.empty();
    private Optional<SegmentSummary> before = Optional.empty();

    private LogCheck(Directory directory) {
        this.directory = directory;
    }

    /**
     * Reports segment by segment, in order. A newest segment that is missing is reported as a damaged one without entries.
     *
     * @return whose log it is; empty if there is no segment with an intact header
     */
    public static Optional<LogIdentity> run(Directory directory, Consumer<SegmentReport> reports) throws IOException {
        LogCheck check = new LogCheck(directory);
        List<String> names = SegmentFiles.list(directory);
        long newest = NewestSegment.read(directory);
        boolean endsEarly = newest > 0;
        for (int i = 0; i < names.size(); i++) {
            SegmentReport report = check.segment(names.get(i), i == names.size() - 1);
            reports.accept(report);
            endsEarly = report.sealed() && report.firstLsn() < newest;
        }
        if (endsEarly) {
            reports.accept(missing(newest));
        }
        return check.identity;
    }

    private static SegmentReport missing(long firstLsn) {
        String name = SegmentFormat.nameOf(firstLsn);
        Optional<String> damage = Optional.of(LogOpening.MISSING);
        return new SegmentReport(name, 0, firstLsn, firstLsn - 1, 0, false, 0, 0, Optional.empty(), damage, false);
    }

    /** What is missing behind the last entry that is there; empty if nothing that was ever in the checkpoint is. */
    public static Optional<String> missingBehind(Directory directory, long lastLsn) throws IOException {
        long checkpoint = Checkpoint.read(directory);
        return checkpoint <= lastLsn
                ? Optional.empty()
                : Optional.of("the log ends with entry " + lastLsn + ", but its checkpoint is at " + checkpoint);
    }

    /**
     * Checks all segments but the last, so the log may be open. Reports the size of each, skips those that are deleted meanwhile, and fails at
     * the first damaged one.
     */
    public static void scrub(Directory directory, LongConsumer bytesRead) throws IOException {
        LogCheck check = new LogCheck(directory);
        List<String> names = SegmentFiles.list(directory);
        for (int i = 0; i + 1 < names.size(); i++) {
            SegmentReport report;
            try {
                report = check.segment(names.get(i), false);
            } catch (NoSuchFileException purged) {
                check.before = Optional.empty();
                continue;
            }
            if (report.damage().isPresent()) {
                throw DiskErrors.damage(
                        directory.pathOf(names.get(i)) + ": " + report.damage().get());
            }
            bytesRead.accept(report.bytes());
        }
    }

    private SegmentReport segment(String name, boolean isLast) throws IOException {
        long firstLsn = SegmentFormat.firstLsnOf(name);
        try (BlockFile file = directory.open(name)) {
            SegmentContents contents = new SegmentContents(before.filter(previous -> previous.lastLsn() == firstLsn - 1)
                    .orElse(SegmentSummary.before(firstLsn)));
            if (isLast && LogOpening.isUnborn(file)) {
                TailVerdict tail = NewestSegment.read(directory) == firstLsn
                        ? new TailVerdict.Damaged(LogOpening.NO_HEADER)
                        : new TailVerdict.Torn("it was being created");
                return report(name, file, contents, false, tail, gap(firstLsn));
            }
            Optional<String> foreign = foreign(file, firstLsn);
            if (foreign.isPresent()) {
                before = Optional.empty();
                return report(name, file, contents, false, new TailVerdict.Damaged(foreign.get()), Optional.empty());
            }
            Optional<String> gap = gap(firstLsn);
            Optional<SegmentFooter> footer = SegmentFooter.read(file);
            long end = footer.isPresent() ? footer.get().summary().end() : file.size();
            Optional<CorruptFormatException> stop = SegmentScan.read(file, end, contents);
            TailVerdict tail = footer.isPresent() || !isLast
                    ? closed(footer, contents, stop)
                    : TailVerdict.judge(
                            file, contents, stop.map(Throwable::getMessage).orElse("the file ends"));
            before = tail instanceof TailVerdict.Damaged ? Optional.empty() : Optional.of(contents.summary());
            return report(name, file, contents, footer.isPresent(), tail, gap);
        }
    }

    private static TailVerdict closed(
            Optional<SegmentFooter> footer, SegmentContents contents, Optional<CorruptFormatException> stop) {
        if (stop.isPresent()) {
            return new TailVerdict.Damaged(stop.get().getMessage());
        }
        if (!footer.equals(Optional.of(contents.footer()))) {
            return new TailVerdict.Damaged("its footer is not that of its entries, which are intact");
        }
        return new TailVerdict.Clean();
    }

    /** Why it is no segment of this log. */
    private Optional<String> foreign(BlockFile file, long firstLsn) throws IOException {
        SegmentHeader header;
        try {
            header = SegmentHeader.decode(Bytes.wrap(file.read(0, SegmentFormat.HEADER_BYTES)));
        } catch (CorruptFormatException | UnsupportedVersionException e) {
            return Optional.of(e.getMessage());
        }
        if (identity.isEmpty()) {
            identity = Optional.of(header.identity());
        }
        if (!identity.get().equals(header.identity())) {
            return Optional.of("belongs to " + header.identity() + ", the segments before it to " + identity.get());
        }
        return header.firstLsn() == firstLsn
                ? Optional.empty()
                : Optional.of("begins with entry " + header.firstLsn() + ", its name says " + firstLsn);
    }

    private Optional<String> gap(long firstLsn) {
        return before.filter(previous -> previous.lastLsn() != firstLsn - 1)
                .map(previous -> "a file is missing before it: that ends with entry " + previous.lastLsn());
    }

    private static SegmentReport report(
            String name,
            BlockFile file,
            SegmentContents contents,
            boolean sealed,
            TailVerdict tail,
            Optional<String> gap)
            throws IOException {
        SegmentSummary summary = contents.summary();
        Optional<String> damage =
                tail instanceof TailVerdict.Damaged damaged ? Optional.of(damaged.what()) : Optional.empty();
        return new SegmentReport(
                name,
                file.size(),
                SegmentFormat.firstLsnOf(name),
                summary.lastLsn(),
                summary.lastTimestampMillis(),
                sealed,
                summary.digest(),
                summary.end(),
                tail instanceof TailVerdict.Torn torn ? Optional.of(torn.what()) : Optional.empty(),
                damage.or(() -> gap),
                damage.isEmpty());
    }
}
