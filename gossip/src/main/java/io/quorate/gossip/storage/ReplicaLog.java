package io.quorate.gossip.storage;

import io.quorate.gossip.replication.LogRange;
import io.quorate.gossip.replication.LogState;
import io.quorate.gossip.replication.StoredItem;
import io.quorate.gossip.replication.WriteBatch;
import io.quorate.wal.io.Directory;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogTruncatedException;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.SliceLimits;
import io.quorate.wal.merge.Origin;
import io.quorate.wal.merge.VersionVector;
import io.quorate.wal.recovery.LogGap;
import io.quorate.wal.recovery.SkippedGaps;
import io.quorate.wal.segment.Durability;
import io.quorate.wal.segment.EntryPosition;
import io.quorate.wal.segment.IntactEntries;
import io.quorate.wal.segment.LogIdentity;
import io.quorate.wal.segment.LogLimits;
import io.quorate.wal.segment.SegmentedLog;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The log of one replica. One thread at a time appends, and any thread may read. Readers see only what is durable. */
public final class ReplicaLog implements Closeable {
    /** Segments of 16 MiB, which is the unit of collection. */
    public static final LogLimits LIMITS =
            new LogLimits(16 << 20, LogLimits.DEFAULT.segmentAge(), LogLimits.DEFAULT.syncWithin());

    private static final int READ_BYTES = 1 << 20;
    /** 'quorate wal repair' keeps what it cuts in files with this prefix. */
    private static final String CUT_PREFIX = "cut-";

    private final Directory directory;
    private final Path path;
    private final LogIdentity identity;
    private final Origin self;
    private final LogLimits limits;
    private final SpanIndex index = new SpanIndex();
    private volatile SegmentedLog log;
    /** The last entry of the last append that succeeded. */
    private long indexed;
    /** While this is present, the segmented log is closed for writing. */
    private Optional<ReplicaLogException> failure = Optional.empty();

    private ReplicaLog(Directory directory, LogIdentity identity, Origin self, LogLimits limits) {
        this.directory = directory;
        this.path = directory.pathOf("");
        this.identity = identity;
        this.self = self;
        this.limits = limits;
    }

    /** Opens the log in a directory, or begins one. It checks every entry, and makes all that it finds durable. */
    public static ReplicaLog open(Directory directory, LogIdentity identity, Origin self, LogLimits limits)
            throws ReplicaLogException {
        ReplicaLog opened = new ReplicaLog(directory, identity, self, limits);
        try {
            opened.recover();
        } catch (IOException e) {
            throw opened.fail(e);
        }
        return opened;
    }

    /** Passes on each batch of a damaged log that can still be read, and describes what it has skipped, if anything. */
    public static String readIntact(Directory directory, Consumer<WriteBatch> into) throws IOException {
        SkippedGaps skipped = new SkippedGaps();
        readIntact(
                directory,
                item -> {
                    if (item instanceof WriteBatch batch) {
                        into.accept(batch);
                    }
                },
                skipped::add);
        return skipped.describe();
    }

    /** Passes on each item of a damaged log that can still be read, and a description of each gap in its place. */
    public static void readIntact(Directory directory, Consumer<StoredItem> into, Consumer<String> gaps)
            throws IOException {
        IntactEntries.read(directory, new IntactEntries.Visitor() {
            @Override
            public void visit(LogEntry entry, EntryPosition position) {
                try {
                    into.accept(ItemRecord.decode(entry, directory.pathOf("")).item());
                } catch (ReplicaLogException e) {
                    gaps.accept(e.getMessage());
                }
            }

            @Override
            public void skipped(LogGap gap) {
                gaps.accept(gap.describe());
            }
        });
    }

    private void recover() throws IOException {
        for (String name : directory.names()) {
            if (name.startsWith(CUT_PREFIX)) {
                throw ReplicaLogException.damaged(
                        "a repair has cut records off, and left " + directory.pathOf(name), null);
            }
        }
        log = SegmentedLog.open(directory, identity, limits);
        indexed = log.first().value() - 1;
        long needed = 1;
        while (indexed < log.last().value()) {
            for (LogEntry entry : entries(indexed + 1, log.last().value())) {
                ItemRecord record = ItemRecord.decode(entry, path);
                if (record.item() instanceof StoredItem.Marker) {
                    checkOwner(record.owner());
                    needed = record.firstLsn();
                }
                index.add(++indexed, record.item());
            }
        }
        if (needed < log.first().value()) {
            throw ReplicaLogException.damaged(
                    "the files with the entries before " + log.first() + " are missing from " + path, null);
        }
    }

    private void checkOwner(Origin owner) throws ReplicaLogException {
        if (!owner.equals(self)) {
            throw new ReplicaLogException(
                    ReplicaLogException.Reason.REFUSED,
                    "the log " + path + " belongs to replica " + owner + ", not to " + self,
                    null);
        }
    }

    /** Returns what is durable. */
    public LogState state() {
        return index.state();
    }

    /** Returns about how many bytes the entries take. */
    public long sizeBytes() {
        return log.bytesFrom(log.first());
    }

    /** Passes on the batches that a checkpoint lacks, in causal order. Fails if the log does not reach back to the checkpoint. */
    public void replay(VersionVector checkpoint, Consumer<WriteBatch> apply) throws ReplicaLogException {
        if (!checkpoint.covers(state().floor())) {
            throw ReplicaLogException.damaged(
                    path + " begins after " + state().floor() + ", but the newest checkpoint holds only " + checkpoint,
                    null);
        }
        scan(checkpoint, batch -> {
            apply.accept(batch);
            return true;
        });
    }

    /** Returns the first batches that a vector lacks: at least one, and more up to a size. Returns none if some are collected. */
    public LogRange read(VersionVector have, int maxBytes) throws ReplicaLogException {
        if (!have.covers(state().floor())) {
            return LogRange.EMPTY;
        }
        List<WriteBatch> batches = new ArrayList<>();
        long[] bytes = {0};
        try {
            boolean complete = scan(have, batch -> {
                bytes[0] += batch.sizeBytes();
                return (batches.isEmpty() || bytes[0] <= maxBytes) && batches.add(batch);
            });
            return new LogRange(batches, !complete);
        } catch (LogTruncatedException collectedMeanwhile) {
            return LogRange.EMPTY;
        }
    }

    /** Visits the batches that a vector lacks. Returns false if the visitor stopped it. */
    private boolean scan(VersionVector have, Predicate<WriteBatch> visitor) throws ReplicaLogException {
        // The scan may miss entries that are added to the last span meanwhile, so it must not pass on later ones
        // either.
        VersionVector end = state().durable();
        Optional<SpanIndex.Span> span = index.firstLacking(have, 0);
        while (span.isPresent()) {
            long lsn = span.get().firstLsn();
            while (lsn <= span.get().lastLsn()) {
                for (LogEntry entry : entries(lsn, span.get().lastLsn())) {
                    lsn++;
                    if (ItemRecord.decode(entry, path).item() instanceof WriteBatch batch
                            && !have.covers(batch.lastDot())
                            && end.covers(batch.lastDot())
                            && !visitor.test(batch)) {
                        return false;
                    }
                }
            }
            span = index.firstLacking(have, span.get().lastLsn());
        }
        return true;
    }

    private List<LogEntry> entries(long first, long last) throws ReplicaLogException {
        try {
            List<LogEntry> entries =
                    log.read(new Lsn(first), new SliceLimits((int) Math.min(last - first + 1, 10_000), READ_BYTES));
            if (entries.isEmpty()) {
                throw ReplicaLogException.damaged("entry " + first + " is missing from " + path, null);
            }
            return entries;
        } catch (LogTruncatedException e) {
            if (index.needs(first)) {
                throw ReplicaLogException.damaged("the file of entry " + first + " is missing from " + path, e);
            }
            throw e;
        } catch (IOException e) {
            throw ReplicaLogException.of(path, e);
        }
    }

    /**
     * Appends items with one fsync, and deletes the segments below a marker's floor. After a failure, a prefix of the items may be in the
     * log. If the disk was only full, the caller may try again with the same items; after any other failure, every call fails.
     */
    public void append(List<StoredItem> items) throws ReplicaLogException {
        if (failure.isPresent() && failure.get().reason() != ReplicaLogException.Reason.DISK_FULL) {
            throw failure.get();
        }
        try {
            if (failure.isPresent()) {
                log = SegmentedLog.open(directory, identity, limits);
                failure = Optional.empty();
            }
            long needed = write(items);
            // With its checkpoint in the newest segment, the segmented log refuses to open without that file.
            if (log.segmentStart(log.last()).compareTo(log.checkpoint()) > 0) {
                log.checkpoint(log.last());
            }
            if (needed > 0) {
                index.dropBefore(needed);
                log.truncateBefore(log.segmentStart(new Lsn(needed)));
            }
            for (StoredItem item : items) {
                index.add(++indexed, item);
            }
        } catch (IOException e) {
            throw fail(e);
        }
    }

    /** Writes the items that an earlier attempt did not, and returns the first entry that their last marker needs, or 0. */
    private long write(List<StoredItem> items) throws IOException {
        long present = log.last().value() - indexed;
        Lsn durable = log.durable();
        long needed = 0;
        for (StoredItem item : items) {
            ItemRecord record;
            if (item instanceof StoredItem.Marker marker) {
                needed = index.firstLacking(marker.floor(), 0)
                        .map(SpanIndex.Span::firstLsn)
                        .orElse(indexed + 1);
                record = new ItemRecord(marker, self, needed);
            } else {
                record = ItemRecord.of((WriteBatch) item);
            }
            if (present-- <= 0) {
                log.append(record.encode(durable), 0, 0, Durability.NONE);
            }
        }
        log.sync();
        return needed;
    }

    private ReplicaLogException fail(IOException cause) {
        ReplicaLogException named = ReplicaLogException.of(path, cause);
        try {
            if (log != null) {
                log.close();
            }
        } catch (IOException second) {
            if (named.reason() == ReplicaLogException.Reason.DISK_FULL) {
                named = ReplicaLogException.of(path, second);
            } else {
                named.addSuppressed(second);
            }
        }
        failure = Optional.of(named);
        return named;
    }

    /** Closes the log. A log that has failed is closed already. */
    @Override
    public void close() throws IOException {
        if (failure.isEmpty()) {
            failure = Optional.of(new ReplicaLogException(
                    ReplicaLogException.Reason.REFUSED, "the log " + path + " is closed", null));
            log.close();
        }
    }
}
