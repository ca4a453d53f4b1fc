package io.quorate.wal.segment;

import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import io.quorate.wal.io.BlockFile;
import io.quorate.wal.io.Directory;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogTruncatedException;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.SliceLimits;
import io.quorate.wal.resource.TaskThreads;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;

/**
 * A log of entries in segment files ({@link SegmentFormat}). What was appended with {@link Durability#GROUP_COMMIT} or {@link
 * Durability#SYNC} is there after any crash, in its order and with nothing between; damage is refused by file and offset, never passed over.
 *
 * <p>Thread-safe. After a failed write or fsync every append fails, until the log is opened again: what the disk holds is unknown.
 * One process may have a directory open at a time; that is the caller's care.
 */
@Stable
public final class SegmentedLog implements Closeable {
    private final Directory directory;
    private final LogIdentity identity;
    private final LogLimits limits;
    private final List<String> mended;
    private final LogWriter writer;
    /** By the LSN of the first entry. Replaced as a whole where entries are taken back. */
    private volatile NavigableMap<Long, SegmentSummary> sealed;

    private volatile long checkpoint;

    private SegmentedLog(
            Directory directory,
            LogIdentity identity,
            LogLimits limits,
            LogOpening.Opened opened,
            long checkpoint,
            Executor background) {
        this.directory = directory;
        this.identity = identity;
        this.limits = limits;
        this.mended = List.copyOf(opened.mended());
        this.sealed = new ConcurrentSkipListMap<>(opened.sealed());
        this.checkpoint = checkpoint;
        this.writer = new LogWriter(
                directory,
                identity,
                limits,
                opened.open(),
                opened.contents(),
                (begin, summary) -> sealed.put(begin, summary),
                background);
    }

    /**
     * Opens a log, or begins one with entry 1. What a crash left unsynced at its end is cut, see {@link #mended}.
     *
     * @throws SegmentDamagedException if anything else is not as it was written; nothing is changed then
     * @throws IOException if it is another log's, of a newer version, or cannot be read
     */
    public static SegmentedLog open(Directory directory, LogIdentity identity, LogLimits limits) throws IOException {
        return open(directory, identity, limits, new Lsn(1), TaskThreads.AT_ONCE);
    }

    /**
     * The same for a log that begins elsewhere.
     *
     * @param first where a log begins that does not exist yet, such as one behind a snapshot; behind the checkpoint at least
     * @param background for syncs behind appends with {@link Durability#ASYNC}: may be blocked for long
     */
    public static SegmentedLog open(
            Directory directory, LogIdentity identity, LogLimits limits, Lsn first, Executor background)
            throws IOException {
        long checkpoint = Checkpoint.read(directory);
        long begin = Math.max(first.value(), checkpoint + 1);
        LogOpening.Opened opened = LogOpening.open(directory, identity, limits, begin);
        long last = opened.contents().lastLsn();
        if (last < checkpoint) {
            opened.open().close();
            String what = "the log in " + directory.pathOf("") + " ends with entry " + last
                    + ", but its checkpoint is at " + checkpoint + ": files are missing at its end";
            throw new SegmentDamagedException(
                    directory.pathOf(SegmentFormat.nameOf(opened.open().firstLsn())),
                    opened.contents().summary().end(),
                    what,
                    what
                            + ". Restore them, or run 'quorate wal repair', which starts an empty log after the checkpoint",
                    null);
        }
        return new SegmentedLog(directory, identity, limits, opened, checkpoint, background);
    }

    /** What a crash had left and opening put right, in words. */
    public List<String> mended() {
        return mended;
    }

    /**
     * Appends a record as the next entry.
     *
     * @param epoch not below that of the last entry
     * @param timestampMillis not below that of the last entry
     * @throws IllegalArgumentException if one of them is; nothing is appended
     * @throws IOException if the disk failed; whether the entry is there is unknown
     */
    public Lsn append(LogRecord record, long epoch, long timestampMillis, Durability durability) throws IOException {
        return writer.append(record, epoch, timestampMillis, durability);
    }

    /**
     * Appends entries that have their LSNs already, the first of them being the next.
     *
     * @throws IllegalArgumentException at the first that is not; those before it are appended, and not waited for
     */
    public void append(List<LogEntry> entries, Durability durability) throws IOException {
        writer.append(entries, durability);
    }

    /** Makes durable what was appended before. */
    public void sync() throws IOException {
        writer.sync();
    }

    /**
     * Makes durable what was appended before, and records that with a second fsync. Opening then refuses any damage to these entries, and
     * never takes it for a torn write, even after a power loss. Other appends wait meanwhile.
     */
    public void syncAndMark() throws IOException {
        writer.syncAndMark();
    }

    /** Seals the open segment unless it is empty, so that {@link #truncateBefore} can remove all entries so far. */
    @Internal
    public void endSegment() throws IOException {
        writer.endSegment();
    }

    /** The first entry that can be read, or would be if there were one. */
    public Lsn first() {
        long open = writer.written().firstLsn(); // first: it may be sealed meanwhile
        Map.Entry<Long, SegmentSummary> oldest = sealed.firstEntry();
        return new Lsn(oldest == null ? open : oldest.getKey());
    }

    /** The last entry that can be read; the one before {@link #first} if there is none. */
    public Lsn last() {
        return new Lsn(writer.written().summary().lastLsn());
    }

    /** The last entry that is known to be durable. */
    public Lsn durable() {
        return new Lsn(writer.durable());
    }

    /** Bytes of the entries from an LSN on, roughly: those of a segment count alike. */
    public long bytesFrom(Lsn from) {
        SegmentView open = writer.written();
        long bytes = bytesFrom(from, open.firstLsn(), open.summary());
        for (Map.Entry<Long, SegmentSummary> segment : sealed.entrySet()) {
            bytes += bytesFrom(from, segment.getKey(), segment.getValue());
        }
        return bytes;
    }

    private static long bytesFrom(Lsn from, long first, SegmentSummary segment) {
        long entries = segment.lastLsn() - first + 1;
        long behind = Math.min(entries, segment.lastLsn() - from.value() + 1);
        return behind <= 0 ? 0 : (segment.end() - SegmentFormat.ENTRIES) * behind / entries;
    }

    /** The segments to which nothing is added any more, oldest first. */
    @Internal
    public List<SealedSegment.Range> sealed() {
        return sealed.entrySet().stream()
                .map(segment -> new SealedSegment.Range(
                        new Lsn(segment.getKey()),
                        new Lsn(segment.getValue().lastLsn()),
                        segment.getValue().end() - SegmentFormat.ENTRIES))
                .toList();
    }

    /** Opens the file of one of {@link #sealed}, to be read; it may be removed at any time. */
    @Internal
    public BlockFile open(SealedSegment.Range segment) throws IOException {
        return directory.open(SegmentFormat.nameOf(segment.first().value()));
    }

    /** The first entry of the segment that has, or will have, an entry; the log's first one if that comes later. */
    public Lsn segmentStart(Lsn lsn) {
        long open = writer.written().firstLsn();
        Long start = lsn.value() >= open ? (Long) open : sealed.floorKey(lsn.value());
        return start == null ? first() : new Lsn(start);
    }

    /**
     * Entries from an LSN on, durable or not: as many as the limits allow and one segment holds, and at least one if there is one up to
     * {@link #last}.
     *
     * @throws LogTruncatedException if the first is not there any more
     * @throws SegmentDamagedException if one is not as it was written
     */
    public List<LogEntry> read(Lsn from, SliceLimits limits) throws IOException {
        while (true) {
            int cuts = writer.cuts();
            try {
                return readOnce(from, limits);
            } catch (NoSuchFileException | SegmentDamagedException e) {
                if (cuts == writer.finishedCuts()) { // else it was cut while it was read
                    if (e instanceof NoSuchFileException) {
                        throw new LogTruncatedException(from, first());
                    }
                    throw e;
                }
            }
        }
    }

    private List<LogEntry> readOnce(Lsn from, SliceLimits limits) throws IOException {
        SegmentView open = writer.written();
        if (from.value() > open.summary().lastLsn()) {
            return List.of();
        }
        if (from.value() >= open.firstLsn()) {
            return open.read(directory, from.value(), limits);
        }
        Map.Entry<Long, SegmentSummary> segment = sealed.floorEntry(from.value());
        if (segment == null) {
            throw new LogTruncatedException(from, first());
        }
        return view(segment).read(directory, from.value(), limits);
    }

    private static SegmentView view(Map.Entry<Long, SegmentSummary> segment) {
        return new SegmentView(segment.getKey(), segment.getValue(), Optional.empty());
    }

    /** The first entry with a timestamp at or behind a time; empty if there is none yet. */
    public Optional<Lsn> firstAt(long timestampMillis) throws IOException {
        SegmentView open = writer.written(); // first: it may be sealed meanwhile
        for (Map.Entry<Long, SegmentSummary> segment : sealed.entrySet()) {
            if (segment.getValue().lastTimestampMillis() >= timestampMillis) {
                return view(segment).firstAt(directory, timestampMillis);
            }
        }
        return open.firstAt(directory, timestampMillis);
    }

    /**
     * Notes that the user of the log has everything up to an entry in a durable state of its own. It is made durable first.
     *
     * @throws IllegalArgumentException if the entry is not in the log yet, or lies before the last checkpoint
     */
    public synchronized void checkpoint(Lsn lsn) throws IOException {
        sync();
        if (lsn.value() < checkpoint || lsn.compareTo(last()) > 0) {
            throw new IllegalArgumentException(
                    "checkpoint at " + lsn + ": the last was at " + checkpoint + ", and the log ends with " + last());
        }
        try {
            Checkpoint.write(directory, lsn.value());
        } catch (IOException e) {
            writer.fail(e); // the disk may have the one or the other
            throw e;
        }
        checkpoint = lsn.value();
    }

    /** What has to be replayed begins behind it; 0 if there was none. */
    public Lsn checkpoint() {
        return new Lsn(checkpoint);
    }

    /**
     * Removes the segments of which every entry lies before an LSN; the open one stays.
     *
     * @throws IllegalArgumentException if entries behind the checkpoint would be lost
     */
    public synchronized void truncateBefore(Lsn lsn) throws IOException {
        if (lsn.value() > checkpoint + 1) {
            throw new IllegalArgumentException(
                    "entries before " + lsn + " cannot go: the checkpoint is at " + checkpoint);
        }
        Map.Entry<Long, SegmentSummary> oldest = sealed.firstEntry();
        while (oldest != null && oldest.getValue().lastLsn() < lsn.value()) {
            remove(oldest.getKey());
            sealed.remove(oldest.getKey());
            oldest = sealed.firstEntry();
        }
    }

    /** One at a time: a crash that kept some removals and not others would leave a log with a hole. */
    private void remove(long firstLsn) throws IOException {
        String name = SegmentFormat.nameOf(firstLsn);
        if (directory.names().contains(name)) { // else it was the sync that failed
            directory.delete(name);
        }
        directory.sync();
    }

    /**
     * Takes back the entries behind one, such as those that another leader's log does not have. After a crash in the middle some of
     * them may still be there; a second call removes them.
     *
     * @throws IllegalArgumentException if the log begins behind it, or entries up to the checkpoint would be lost
     */
    public synchronized void truncateAfter(Lsn last) throws IOException {
        if (last.value() < checkpoint || last.next().compareTo(first()) < 0) {
            throw new IllegalArgumentException("entries behind " + last + " cannot go: the log begins with " + first()
                    + ", and the checkpoint is at " + checkpoint);
        }
        writer.cut(last.value(), () -> {
            List<Long> segments = new ArrayList<>(sealed.keySet());
            segments.add(writer.written().firstLsn());
            long kept = segments.stream().filter(first -> first <= last.value()).reduce(segments.get(0), Math::max);
            NewestSegment.write(directory, kept);
            // One always stays, if without an entry: it says where the log goes on.
            for (int i = segments.size() - 1; i > 0 && segments.get(i) > last.value(); i--) {
                remove(segments.remove(i));
            }
            cut(kept, last.value());
            LogOpening.Opened found =
                    LogOpening.open(directory, identity, limits, last.next().value());
            sealed = new ConcurrentSkipListMap<>(found.sealed());
            return found;
        });
    }

    private void cut(long firstLsn, long lastLsn) throws IOException {
        try (BlockFile file = directory.open(SegmentFormat.nameOf(firstLsn))) {
            SegmentContents kept = new SegmentContents(SegmentSummary.before(firstLsn));
            EntryCursor cursor = new EntryCursor(file, kept.summary().end(), file.size());
            while (kept.lastLsn() < lastLsn && cursor.advance()) {
                kept.add(cursor.entry());
            }
            OpenSegment.cut(file, kept.summary().end());
        }
    }

    /** Makes everything durable. Appends fail from now on. */
    @Override
    public void close() throws IOException {
        writer.close();
    }
}
