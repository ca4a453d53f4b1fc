package io.quorate.wal.segment;

import io.quorate.wal.io.BlockFile;
import io.quorate.wal.io.Directory;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.UnsupportedVersionException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Finds the state of a log after whatever ended it. A torn tail is cut, the seal of a segment that was being sealed is taken back; anything else that is not as it was written is refused, and nothing changed.
 */
final class LogOpening {
    static final String MISSING = "this file, the newest of the log, is missing";
    static final String NO_HEADER = "its header is not intact, though that was durable";

    private final Directory directory;
    private final LogIdentity identity;
    private final LogLimits limits;
    private final NavigableMap<Long, SegmentSummary> sealed = new TreeMap<>();
    private final List<String> mended = new ArrayList<>();
    private SegmentSummary last;

    private LogOpening(Directory directory, LogIdentity identity, LogLimits limits, long firstLsn) {
        this.directory = directory;
        this.identity = identity;
        this.limits = limits;
        this.last = SegmentSummary.before(firstLsn);
    }

    /**
     * @param sealed by the LSN of the first entry
     * @param open where entries are written
     * @param contents of it
     * @param mended what a crash had left, in words
     */
    record Opened(
            NavigableMap<Long, SegmentSummary> sealed,
            OpenSegment open,
            SegmentContents contents,
            List<String> mended) {}

    /** @param firstLsn where a log begins that does not exist yet */
    static Opened open(Directory directory, LogIdentity identity, LogLimits limits, long firstLsn) throws IOException {
        return new LogOpening(directory, identity, limits, firstLsn).open();
    }

    private Opened open() throws IOException {
        directory.sync(); // a killed process may have left names that are not durable
        mended.addAll(SegmentFiles.renameLocalized(directory));
        List<String> names = SegmentFiles.list(directory);
        for (int i = 0; i < names.size(); i++) {
            Optional<Opened> open = openSegment(names.get(i), i == 0, i == names.size() - 1);
            if (open.isPresent()) {
                return open.get();
            }
        }
        long newest = NewestSegment.read(directory);
        if (newest > (sealed.isEmpty() ? 0 : sealed.lastKey())) {
            throw damaged(SegmentFormat.nameOf(newest), 0, MISSING, null);
        }
        OpenSegment next = OpenSegment.create(directory, identity, last.lastLsn() + 1, limits);
        return new Opened(sealed, next, new SegmentContents(last), mended);
    }

    /** Present if entries are to be written to it. */
    private Optional<Opened> openSegment(String name, boolean isFirst, boolean isLast) throws IOException {
        BlockFile file = directory.open(name);
        boolean keep = false;
        try {
            long firstLsn = SegmentFormat.firstLsnOf(name);
            if (isLast && isUnborn(file)) {
                if (NewestSegment.read(directory) == firstLsn) {
                    throw damaged(name, 0, NO_HEADER, null);
                }
                mended.add(directory.pathOf(name) + " was being created, and had no entries yet");
                directory.delete(name);
                directory.sync();
                last = isFirst ? SegmentSummary.before(firstLsn) : last;
                return Optional.empty();
            }
            checkHeader(file, name, firstLsn);
            if (isFirst) {
                last = SegmentSummary.before(firstLsn);
            } else if (firstLsn != last.lastLsn() + 1) {
                throw damaged(
                        name,
                        0,
                        "begins with entry " + firstLsn + ", but the log before it ends with entry " + last.lastLsn()
                                + ": a file is missing",
                        null);
            }
            Optional<SegmentFooter> footer = SegmentFooter.read(file);
            if (footer.isPresent()) {
                if (isLast) {
                    OpenSegment.finishSeal(file);
                }
                last = footer.get().summary();
                sealed.put(firstLsn, last);
                return Optional.empty();
            }
            if (!isLast) {
                throw damaged(name, file.size(), "its footer is not intact, though another segment follows", null);
            }
            keep = true;
            return Optional.of(resume(name, file, firstLsn));
        } catch (UnsupportedVersionException e) {
            throw new IOException(directory.pathOf(name) + ": " + e.getMessage(), e);
        } finally {
            if (!keep) {
                file.close();
            }
        }
    }

    /** A header is synced before there is a first entry. */
    static boolean isUnborn(BlockFile file) throws IOException {
        if (file.size() > SegmentFormat.ENTRIES) {
            return false;
        }
        try {
            SegmentHeader.decode(Bytes.wrap(file.read(0, SegmentFormat.HEADER_BYTES)));
            return file.size() < SegmentFormat.ENTRIES;
        } catch (CorruptFormatException torn) {
            return true;
        }
    }

    private void checkHeader(BlockFile file, String name, long firstLsn) throws IOException {
        SegmentHeader header;
        try {
            header = SegmentHeader.decode(Bytes.wrap(file.read(0, SegmentFormat.HEADER_BYTES)));
        } catch (CorruptFormatException e) {
            throw damaged(name, 0, e.getMessage(), e);
        }
        if (!header.identity().equals(identity)) {
            throw new IOException(directory.pathOf(name) + " belongs to " + header.identity() + ", not to " + identity);
        }
        if (header.firstLsn() != firstLsn) {
            throw damaged(name, 0, "it begins with entry " + header.firstLsn() + " and was renamed", null);
        }
    }

    private Opened resume(String name, BlockFile file, long firstLsn) throws IOException {
        try {
            SegmentContents contents = new SegmentContents(last);
            Optional<CorruptFormatException> stop = SegmentScan.read(file, file.size(), contents);
            judgeTail(name, file, contents, stop);
            long end = contents.summary().end();
            OpenSegment open = OpenSegment.resume(firstLsn, file, end, limits);
            NewestSegment.write(directory, firstLsn);
            return new Opened(sealed, open, contents, mended);
        } catch (IOException e) {
            file.close();
            throw e;
        }
    }

    private void judgeTail(String name, BlockFile file, SegmentContents intact, Optional<CorruptFormatException> stop)
            throws IOException {
        long end = intact.summary().end();
        TailVerdict verdict =
                TailVerdict.judge(file, intact, stop.map(Throwable::getMessage).orElse("the file ends"));
        if (verdict instanceof TailVerdict.Damaged damage) {
            throw damaged(name, end, damage.what(), stop.orElse(null));
        }
        if (verdict instanceof TailVerdict.Torn torn) {
            mended.add(directory.pathOf(name) + " ended at offset " + end + " behind entry "
                    + intact.summary().lastLsn() + ": " + torn.what());
        }
    }

    private SegmentDamagedException damaged(String name, long offset, String what, Throwable cause) {
        return new SegmentDamagedException(directory.pathOf(name), offset, what, cause);
    }
}
