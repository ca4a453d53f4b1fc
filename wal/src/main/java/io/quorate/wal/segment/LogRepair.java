package io.quorate.wal.segment;

import io.quorate.wal.io.BlockFile;
import io.quorate.wal.io.Directory;
import io.quorate.wal.io.DiskErrors;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Makes a damaged log usable again by taking out as little as it can, and keeps what it takes out in files beside it.
 *
 * <ul>
 *   <li>Where only a footer is damaged, it is made again from its entries.
 *   <li>Where everything up to a later, intact segment is in the checkpoint, the segments before that one go: the log's user has all
 *       that was in them.
 *   <li>Else the log ends behind the last intact entry before the damage: what follows is lost.
 *   <li>If that would be before the checkpoint, the log begins anew behind the checkpoint.
 * </ul>
 */
public final class LogRepair {
    /** Files that begin with it are no part of the log. */
    private static final String ASIDE = "cut-";

    private static final int COPY_BYTES = 1 << 20;

    private final Directory directory;
    private final List<SegmentReport> segments;
    /** Index of the first segment that stays. */
    private final int from;
    /** Index behind the last one that stays. */
    private final int to;

    private final long firstLsn;
    private final long lastLsn;
    /** Whose footers are made again; then nothing else is done. */
    private final List<SegmentReport> toSeal;

    private final List<String> kept = new ArrayList<>();

    private LogRepair(
            Directory directory,
            List<SegmentReport> segments,
            int from,
            int to,
            long firstLsn,
            long lastLsn,
            List<SegmentReport> toSeal) {
        this.directory = directory;
        this.segments = segments;
        this.from = from;
        this.to = to;
        this.firstLsn = firstLsn;
        this.lastLsn = lastLsn;
        this.toSeal = toSeal;
    }

    /**
     * What is to be done next to a log that nobody has open; empty if it is intact. Changes nothing. What is damaged in several places may
     * take several repairs.
     */
    public static Optional<LogRepair> plan(Directory directory) throws IOException {
        List<SegmentReport> segments = new ArrayList<>();
        LogCheck.run(directory, segments::add);
        long checkpoint = Checkpoint.read(directory);
        List<SegmentReport> footers = withoutFooter(segments);
        if (!footers.isEmpty()) {
            long last = segments.get(segments.size() - 1).lastLsn();
            return Optional.of(new LogRepair(
                    directory, segments, 0, segments.size(), segments.get(0).firstLsn(), last, footers));
        }
        int damaged = 0;
        while (damaged < segments.size() && segments.get(damaged).damage().isEmpty()) {
            damaged++;
        }
        if (damaged < segments.size()) {
            return Optional.of(plan(directory, segments, damaged, checkpoint));
        }
        boolean endsEarly = damaged > 0 && segments.get(damaged - 1).lastLsn() < checkpoint;
        return endsEarly ? Optional.of(anew(directory, segments, checkpoint)) : Optional.empty();
    }

    private static LogRepair plan(Directory directory, List<SegmentReport> segments, int damaged, long checkpoint)
            throws IOException {
        int size = SegmentFiles.list(directory).size(); // without a newest one that is missing
        if (size == 0) {
            return anew(directory, segments, checkpoint);
        }
        int next = damaged;
        while (next < size && !(segments.get(next).whole() && hasEntries(segments.get(next)))) {
            next++;
        }
        if (next < size && segments.get(next).firstLsn() <= checkpoint + 1) {
            long first = segments.get(next).firstLsn();
            return new LogRepair(
                    directory,
                    segments,
                    next,
                    size,
                    first,
                    segments.get(size - 1).lastLsn(),
                    List.of());
        }
        SegmentReport broken = segments.get(damaged);
        int to = hasEntries(broken) && !broken.whole() ? damaged + 1 : damaged;
        long last = to == 0 ? broken.firstLsn() - 1 : segments.get(to - 1).lastLsn();
        return to == 0 || last < checkpoint
                ? anew(directory, segments, Math.max(last, checkpoint))
                : new LogRepair(directory, segments, 0, to, segments.get(0).firstLsn(), last, List.of());
    }

    private static LogRepair anew(Directory directory, List<SegmentReport> segments, long behind) {
        return new LogRepair(directory, segments, 0, 0, behind + 1, behind, List.of());
    }

    /** All entries up to the next segment are intact. */
    private static List<SegmentReport> withoutFooter(List<SegmentReport> segments) {
        List<SegmentReport> found = new ArrayList<>();
        for (int i = 0; i + 1 < segments.size(); i++) {
            SegmentReport segment = segments.get(i);
            if (!segment.whole()
                    && hasEntries(segment)
                    && segment.lastLsn() + 1 == segments.get(i + 1).firstLsn()) {
                found.add(segment);
            }
        }
        return found;
    }

    private static boolean hasEntries(SegmentReport segment) {
        return segment.lastLsn() >= segment.firstLsn();
    }

    /** Where the log will begin. */
    public long firstLsn() {
        return firstLsn;
    }

    /** Where it will end; the one before {@link #firstLsn} if nothing will be in it. */
    public long lastLsn() {
        return lastLsn;
    }

    /** Whether entries may go that the log's user does not have. */
    public boolean loses() {
        return toSeal.isEmpty()
                && (to < segments.size()
                        || to > 0 && segments.get(to - 1).damage().isPresent());
    }

    /**
     * Does it. Broken off by a crash, it can be planned and done again.
     *
     * @return names of the files that now hold what was taken out
     */
    public List<String> apply() throws IOException {
        SegmentFiles.renameLocalized(directory);
        if (!toSeal.isEmpty()) {
            for (SegmentReport segment : toSeal) {
                seal(segment);
            }
            return List.of();
        }
        if (from == to) {
            Checkpoint.write(directory, lastLsn); // an empty log begins behind it
        }
        // Each step leaves a log without a hole: the newest go first behind the damage, and the oldest before it.
        if (to < segments.size()) {
            NewestSegment.write(directory, to == 0 ? 0 : segments.get(to - 1).firstLsn());
        }
        for (int i = SegmentFiles.list(directory).size() - 1; i >= to; i--) {
            setAside(fileOf(segments.get(i)));
        }
        for (int i = 0; i < from; i++) {
            setAside(fileOf(segments.get(i)));
        }
        if (from < to && segments.get(to - 1).damage().isPresent()) {
            SegmentReport broken = segments.get(to - 1);
            keepTail(broken);
            try (BlockFile file = directory.open(fileOf(broken))) {
                OpenSegment.cut(file, broken.end());
            }
        }
        return List.copyOf(kept);
    }

    private void seal(SegmentReport segment) throws IOException {
        try (BlockFile file = directory.open(fileOf(segment))) {
            SegmentContents contents = new SegmentContents(SegmentSummary.before(segment.firstLsn()));
            SegmentScan.read(file, segment.end(), contents);
            OpenSegment.seal(file, contents.footer());
        }
    }

    private void setAside(String name) throws IOException {
        String aside = SegmentFiles.unused(directory, ASIDE + name);
        directory.rename(name, aside);
        directory.sync();
        kept.add(aside);
    }

    /** Returns the name that a segment has after {@link SegmentFiles#renameLocalized}. */
    private static String fileOf(SegmentReport segment) {
        return SegmentFormat.nameOf(segment.firstLsn());
    }

    private void keepTail(SegmentReport broken) throws IOException {
        String name = SegmentFiles.unused(directory, ASIDE + fileOf(broken) + "-from-" + broken.end());
        try (BlockFile source = directory.open(fileOf(broken));
                BlockFile copy = directory.create(name)) {
            for (long at = broken.end(); at < broken.bytes(); at += COPY_BYTES) {
                byte[] part = source.read(at, (int) Math.min(COPY_BYTES, broken.bytes() - at));
                copy.write(part, 0, part.length, at - broken.end());
            }
            copy.sync();
        }
        directory.sync();
        kept.add(name);
    }

    /** Deletes the record of the log's checkpoint if it is damaged, and returns whether it was. */
    public static boolean dropDamagedCheckpoint(Directory directory) throws IOException {
        try {
            Checkpoint.read(directory);
            return false;
        } catch (IOException e) {
            if (!DiskErrors.isPermanentDamage(e)) {
                throw e;
            }
            directory.delete(Checkpoint.NAME);
            return true;
        }
    }
}
