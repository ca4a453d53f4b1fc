package io.quorate.paxos.storage;

import io.quorate.paxos.core.AcceptorState;
import io.quorate.paxos.storage.AcceptorLogException.Reason;
import io.quorate.paxos.storage.RecordIndex.Key;
import io.quorate.paxos.storage.StoredRecord.Encoded;
import io.quorate.paxos.storage.StoredRecord.GroupState;
import io.quorate.paxos.storage.StoredRecord.GroupVote;
import io.quorate.paxos.storage.StoredRecord.Header;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import io.quorate.wal.io.Directory;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.SliceLimits;
import io.quorate.wal.log.UnsupportedVersionException;
import io.quorate.wal.segment.Durability;
import io.quorate.wal.segment.EntryPosition;
import io.quorate.wal.segment.LogIdentity;
import io.quorate.wal.segment.LogLimits;
import io.quorate.wal.segment.SegmentedLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * The acceptor log without its thread: recovery, durable writes and collection, as blocking calls from one thread at a time. Any thread
 * may use the {@link #index}, a {@link #reader}, {@link #encode}, {@link #requestRewrite} and {@link #failure}.
 *
 * <p>Segments are deleted oldest first. So a record that replaces or drops others outlives them, and replaying whatever segments are left
 * gives the same index.
 */
final class AcceptorFiles {
    private static final ShardId NAME = new ShardId("paxos-acceptor");
    private static final SliceLimits REPLAY = new SliceLimits(10_000, 4 << 20);

    /** 'quorate wal repair' keeps what it cuts in files with this prefix. */
    private static final String CUT_PREFIX = "cut-";

    private final Directory directory;
    private final LogIdentity identity;
    private final PeerId owner;
    private final LogLimits limits;
    private final RecordIndex index = new RecordIndex();

    /** The records of the oldest segment that its collection has not looked at yet. */
    private final Deque<Key> toMove = new ArrayDeque<>();

    private final Queue<CompletableFuture<Void>> requestedRewrites = new ConcurrentLinkedQueue<>();

    /** The rewrites that have begun, oldest first. */
    private final Deque<Rewrite> rewrites = new ArrayDeque<>();

    /** A rewrite is done when the log begins at {@code first}. */
    private record Rewrite(Lsn first, CompletableFuture<Void> done) {}

    private final List<String> mended;
    private SegmentedLog log;

    /** The last entry that is in the index. It is durable. */
    private volatile Lsn indexed = new Lsn(0);

    private Optional<Header> header = Optional.empty();

    /** While this is present, the segmented log is closed. */
    private volatile Optional<AcceptorLogException> failure = Optional.empty();

    /** Opens the log in a directory, or begins one, and makes all that it finds durable. */
    AcceptorFiles(Directory directory, ClusterId cluster, PeerId owner, int segmentBytes) throws AcceptorLogException {
        this.directory = directory;
        this.identity = new LogIdentity(cluster, NAME, Generation.FIRST);
        this.owner = owner;
        this.limits = new LogLimits(segmentBytes, LogLimits.DEFAULT.segmentAge(), LogLimits.DEFAULT.syncWithin());
        try {
            recover();
        } catch (IOException e) {
            throw fail(e);
        }
        this.mended = log.mended();
    }

    RecordIndex index() {
        return index;
    }

    VoteReader reader() {
        return new VoteReader(directory, index);
    }

    List<String> mended() {
        return mended;
    }

    Path path() {
        return directory.pathOf("");
    }

    /** Returns why the last operation failed, if it did. */
    Optional<AcceptorLogException> failure() {
        return failure;
    }

    /** Makes a record ready to be written. It proves that all records which were reported durable so far are no torn write. */
    Encoded encode(StoredRecord record) {
        return record.encode(indexed);
    }

    /**
     * Appends records with one fsync, or two if one raises a promise, and adds them to the index. After a failure, a prefix of them may be
     * in the log. If the disk was only full, the next call first recovers that prefix, even if it has no records; after any other failure,
     * it fails again.
     */
    void write(List<Encoded> records) throws AcceptorLogException {
        if (failure.isPresent() && failure.get().reason() != Reason.DISK_FULL) {
            throw failure.get();
        }
        try {
            if (failure.isPresent()) {
                recover();
                failure = Optional.empty();
            }
            append(records);
        } catch (IOException e) {
            throw fail(e);
        }
    }

    /** Makes the collection of all present segments due. When the future completes, no file has a record that is dead now. */
    CompletableFuture<Void> requestRewrite() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        requestedRewrites.add(done);
        return done;
    }

    boolean isCollectionDue() {
        return failure.isEmpty()
                && (!toMove.isEmpty()
                        || !requestedRewrites.isEmpty()
                        || !rewrites.isEmpty()
                        || index.isCollectionDue());
    }

    private void beginRewrite() throws IOException {
        log.endSegment();
        append(List.of(encode(new Header(owner, log.first()))));
        rewrites.add(new Rewrite(log.segmentStart(indexed), requestedRewrites.remove()));
    }

    private void failRewrites(AcceptorLogException cause) {
        rewrites.forEach(rewrite -> rewrite.done().completeExceptionally(cause));
        rewrites.clear();
        while (!requestedRewrites.isEmpty()) {
            requestedRewrites.remove().completeExceptionally(cause);
        }
    }

    /** Moves about so many bytes of the oldest segment's live records to the end, and deletes the segment once it has none. */
    void collect(long budgetBytes) throws AcceptorLogException {
        try {
            if (!requestedRewrites.isEmpty()) {
                beginRewrite();
            }
            if (toMove.isEmpty()) {
                toMove.addAll(index.liveInOldest());
            }
            List<Encoded> records = readToMove(budgetBytes);
            if (!toMove.isEmpty()) {
                append(records);
                return;
            }
            Lsn first = index.afterOldest();
            records.add(encode(new Header(owner, first)));
            append(records);
            index.checkOldestIsDead();
            log.truncateBefore(first);
            index.dropBefore(first);
            while (!rewrites.isEmpty() && rewrites.element().first().compareTo(first) <= 0) {
                rewrites.remove().done().complete(null);
            }
        } catch (IOException e) {
            throw fail(e);
        }
    }

    /** Records where the log ends, so that the next start notices if any of it is missing. */
    void close() throws AcceptorLogException {
        failRewrites(closed());
        if (failure.isEmpty()) {
            try {
                if (!log.checkpoint().equals(log.last())) {
                    log.checkpoint(log.last());
                }
                log.close();
                failure = Optional.of(closed());
            } catch (IOException e) {
                if (fail(e).reason() != Reason.DISK_FULL) {
                    throw failure.orElseThrow();
                }
            }
        }
    }

    AcceptorLogException closed() {
        return new AcceptorLogException(Reason.CLOSED, "the Paxos acceptor log " + path() + " is closed");
    }

    /** Closes the segmented log after a failure. One that has failed itself does not write or sync again when it is closed. */
    AcceptorLogException fail(IOException cause) {
        AcceptorLogException named = AcceptorLogException.of(path(), cause);
        failure = Optional.of(named);
        toMove.clear();
        failRewrites(named);
        try {
            if (log != null) {
                log.close();
            }
        } catch (IOException second) {
            named.addSuppressed(second);
            if (named.reason() == Reason.DISK_FULL) {
                failure = Optional.of(AcceptorLogException.of(path(), second));
            }
        }
        return failure.orElseThrow();
    }

    private List<Encoded> readToMove(long budgetBytes) throws IOException {
        List<Encoded> records = new ArrayList<>();
        try (VoteReader reader = reader()) {
            long bytes = 0;
            while (bytes < budgetBytes && !toMove.isEmpty()) {
                Key key = toMove.poll();
                if (index.isInOldest(key)) {
                    StoredRecord live = key.slot() == Key.STATE
                            ? index.state(key.group()).orElseThrow()
                            : new GroupVote(
                                    key.group(),
                                    reader.read(key.group(), key.slot()).orElseThrow());
                    Encoded encoded = encode(live);
                    records.add(encoded);
                    bytes += EntryPosition.bytesOf(encoded.bytes());
                }
            }
        }
        return records;
    }

    private void append(List<Encoded> records) throws IOException {
        boolean promises = false;
        for (Encoded record : records) {
            log.append(record.bytes(), 0, 0, Durability.NONE);
            promises |= record.record() instanceof GroupState state && raisesPromise(state);
        }
        if (promises) {
            log.syncAndMark();
        } else {
            log.sync();
        }
        markNewestSegment();
        for (Encoded record : records) {
            add(record.record(), EntryPosition.bytesOf(record.bytes()));
        }
    }

    /** No peer can give a lost promise back, so damage to one must never pass for a torn write. The same goes for an abstention. */
    private boolean raisesPromise(GroupState next) {
        AcceptorState before = index.state(next.group()).map(GroupState::state).orElseGet(AcceptorState::join);
        return next.state().promised().isAbove(before.promised())
                || next.state().forgotten() > before.forgotten();
    }

    private void add(StoredRecord record, int bytes) {
        indexed = indexed.next();
        index.add(record, log.segmentStart(indexed), bytes);
        if (record instanceof Header newer) {
            header = Optional.of(newer);
        }
    }

    /** Keeps the segmented log's checkpoint in its newest segment, so that it refuses to open without that file. */
    private void markNewestSegment() throws IOException {
        if (log.segmentStart(log.last()).compareTo(log.checkpoint()) > 0) {
            log.checkpoint(log.last());
        }
    }

    /** Opens the segmented log, and indexes the entries that are not indexed yet. */
    private void recover() throws IOException {
        for (String name : directory.names()) {
            if (name.startsWith(CUT_PREFIX)) {
                throw AcceptorLogException.damaged(
                        "a repair has cut records off, and left " + directory.pathOf(name), null);
            }
        }
        log = SegmentedLog.open(directory, identity, limits);
        index.dropBefore(log.first());
        indexed = new Lsn(Math.max(indexed.value(), log.first().value() - 1));
        while (indexed.compareTo(log.last()) < 0) {
            for (LogEntry entry : log.read(indexed.next(), REPLAY)) {
                int bytes = EntryPosition.bytesOf(entry.record());
                add(decode(entry, bytes), bytes);
            }
        }
        if (log.last().value() == 0) {
            append(List.of(encode(new Header(owner, log.first()))));
        }
        checkComplete();
        log.syncAndMark(); // A promise that was written without its mark is relied on from now on.
        markNewestSegment();
    }

    private StoredRecord decode(LogEntry entry, int bytes) throws AcceptorLogException {
        try {
            return StoredRecord.decode(entry.payload());
        } catch (CorruptFormatException e) {
            throw AcceptorLogException.damaged(locate(entry, bytes, e), e);
        } catch (UnsupportedVersionException e) {
            throw new AcceptorLogException(
                    Reason.REFUSED, "a newer build wrote the Paxos acceptor log: " + locate(entry, bytes, e), e);
        }
    }

    private String locate(LogEntry entry, int bytes, RuntimeException problem) {
        EntryPosition position = index.next(log.segmentStart(entry.lsn()), bytes);
        return AcceptorLogException.at(position.file(directory), position.offset(), problem.getMessage());
    }

    private void checkComplete() throws AcceptorLogException {
        if (header.isEmpty() || header.get().first().compareTo(log.first()) < 0) {
            throw AcceptorLogException.damaged(
                    "the files with the entries before " + log.first() + " are missing from " + path(), null);
        }
        if (!header.get().owner().equals(owner)) {
            throw new AcceptorLogException(
                    Reason.REFUSED,
                    "the Paxos acceptor log " + path() + " belongs to "
                            + header.get().owner() + ", not to " + owner);
        }
        Optional<UUID> stateless = index.groupWithoutState();
        if (stateless.isPresent()) {
            throw AcceptorLogException.damaged(path() + " has votes but no state of group " + stateless.get(), null);
        }
    }
}
