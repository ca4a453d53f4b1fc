package io.quorate.statemachine.shard.log;

import com.codahale.metrics.Timer;
import io.quorate.statemachine.store.metrics.BucketTimer;
import io.quorate.topology.ShardId;
import io.quorate.wal.io.BlockFile;
import io.quorate.wal.io.Directory;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogTruncatedException;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.SliceLimits;
import io.quorate.wal.segment.Durability;
import io.quorate.wal.segment.LogIdentity;
import io.quorate.wal.segment.LogLimits;
import io.quorate.wal.segment.LogRepair;
import io.quorate.wal.segment.SealedSegment;
import io.quorate.wal.segment.SegmentedLog;
import io.quorate.wal.slot.SlotNeed;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files of a shard's committed log: a directory for each span of the log in which slots needed it without a break, named by {@link
 * SlotNeed#since}. One span is open at a time. Read by any thread, changed by one at a time.
 */
public final class SlotSegments {
    private static final Logger log = LoggerFactory.getLogger(SlotSegments.class);
    private static final LogLimits LIMITS = new LogLimits(64 << 20, Duration.ofHours(1), Duration.ofSeconds(1));
    /** The name of a span while it is deleted. */
    private static final String GONE = "gone";

    /** Ends the name of a span's shortened copy. The copy is complete if the span itself is missing, and obsolete otherwise. */
    private static final String COPY = ".copy";

    private static final SliceLimits STEP = new SliceLimits(10_000, 4 << 20);

    /** Keeps readers out while a span's directory is replaced. */
    private final ReadWriteLock replacing = new ReentrantReadWriteLock();

    private record Span(Lsn since, SegmentedLog entries) {}

    private final SpanDirectories directories;
    private final LogLimits limits;
    private final LogIdentity identity;
    private final Executor executor;
    private volatile Optional<Span> open = Optional.empty();

    /** @param executor for syncs */
    SlotSegments(SpanDirectories directories, LogLimits limits, LogIdentity identity, Executor executor) {
        this.directories = directories;
        this.limits = limits;
        this.identity = identity;
        this.executor = executor;
    }

    /** @param path is made when it is needed */
    public static SlotSegments onDisk(Path path, LogIdentity identity, Executor executor) {
        return new SlotSegments(new SpanDirectories.OnDisk(path, new BucketTimer()), LIMITS, identity, executor);
    }

    /** As {@link SpanDirectories#fsyncs}. */
    public Optional<Timer> fsyncs() {
        return directories.fsyncs();
    }

    ShardId shard() {
        return identity.shard();
    }

    private static String nameOf(Lsn since) {
        return since.toString();
    }

    private SegmentedLog open(SlotNeed need, Lsn first) throws IOException {
        directories.sync(); // also where it was found: a killed process may have left a name that is not durable
        return SegmentedLog.open(directories.open(nameOf(need.since())), identity, limits, first, executor);
    }

    /** Whatever is damaged is taken out, and kept beside the rest: what is missing then comes from others. */
    private SegmentedLog openRepaired(SlotNeed need) throws IOException {
        Lsn first = need.since().next(); // where a crash left the directory without a segment
        try {
            return open(need, first);
        } catch (IOException e) {
            Directory files = directories.open(nameOf(need.since()));
            if (LogRepair.dropDamagedCheckpoint(files)) {
                return openRepaired(need);
            }
            Optional<LogRepair> repair = LogRepair.plan(files);
            if (repair.isEmpty()) {
                throw e;
            }
            log.error(
                    "[{}] entries for replication slots are damaged; what is missing comes from others",
                    identity.shard(),
                    e);
            while (repair.isPresent()) {
                repair.get().apply();
                repair = LogRepair.plan(files);
            }
            return open(need, first);
        }
    }

    /** Whether a span was begun here. */
    boolean exists(SlotNeed need) {
        return directories.exists(nameOf(need.since())) || directories.exists(nameOf(need.since()) + COPY);
    }

    boolean isOpen(SlotNeed need) {
        return open.filter(span -> span.since().equals(need.since())).isPresent();
    }

    /** Opens what there is of a span that was begun. */
    void resume(SlotNeed need) throws IOException {
        close();
        settleCopy(nameOf(need.since()));
        SegmentedLog found = openRepaired(need);
        found.mended().forEach(what -> log.info("[{}] {}", identity.shard(), what));
        open = Optional.of(new Span(need.since(), found));
    }

    /** Takes back what lies behind an entry in the open span: it comes again. */
    void cutBehind(SlotNeed need, Lsn last) throws IOException {
        SegmentedLog entries = open.orElseThrow().entries();
        if (entries.first().compareTo(last.next()) > 0) {
            delete(need);
        } else {
            entries.truncateAfter(last);
        }
    }

    /** Begins a span of which nothing is here, with an entry. */
    void begin(SlotNeed need, Lsn first) throws IOException {
        close();
        directories.create(nameOf(need.since()));
        open = Optional.of(new Span(need.since(), open(need, first)));
    }

    /** Deletes a span. */
    void delete(SlotNeed need) throws IOException {
        close();
        settleCopy(nameOf(need.since()));
        delete(nameOf(need.since()));
    }

    /** Its name goes first: some of its segments, left by a crash, would pass for all of it when its entries are applied again. */
    private void delete(String name) throws IOException {
        finishDeletion();
        if (directories.exists(name)) {
            directories.rename(name, GONE);
            finishDeletion();
        }
    }

    private void finishDeletion() throws IOException {
        if (directories.exists(GONE)) {
            directories.sync();
            directories.delete(GONE);
        }
    }

    /** Deletes all spans but some. */
    void keepOnly(Set<Lsn> spans) throws IOException {
        if (open.filter(span -> !spans.contains(span.since())).isPresent()) {
            close();
        }
        for (String name : directories.names()) {
            if (name.endsWith(COPY)) {
                settleCopy(name.substring(0, name.length() - COPY.length()));
            }
        }
        for (String name : directories.names()) {
            if (spans.stream().map(SlotSegments::nameOf).noneMatch(name::equals)) {
                delete(name);
            }
        }
    }

    /**
     * Appends those of the entries that are new.
     *
     * @return false if entries are missing before them; then nothing is appended
     */
    boolean append(List<LogEntry> entries) throws IOException {
        SegmentedLog to = open.orElseThrow().entries();
        long last = to.last().value();
        List<LogEntry> fresh =
                entries.stream().filter(entry -> entry.lsn().value() > last).toList();
        if (!fresh.isEmpty() && fresh.get(0).lsn().value() > last + 1) {
            return false;
        }
        to.append(fresh, Durability.ASYNC);
        return true;
    }

    /** The last entry; empty if no span is open. */
    Optional<Lsn> last() {
        return open.map(span -> span.entries().last());
    }

    /**
     * Makes a span durable.
     *
     * @throws IOException if it is not open, or that failed
     */
    void sync(SlotNeed need) throws IOException {
        Span span = open.filter(now -> now.since().equals(need.since()))
                .orElseThrow(
                        () -> new IOException("the entries that slots need since " + need.since() + " are closed"));
        span.entries().sync();
    }

    /** Removes whole segments before an entry, if it is there. */
    void forgetBefore(Lsn first) throws IOException {
        if (open.isPresent()) {
            SegmentedLog entries = open.get().entries();
            if (first.compareTo(entries.first()) > 0 && first.compareTo(entries.last()) <= 0) {
                entries.checkpoint(new Lsn(first.value() - 1));
                entries.truncateBefore(first);
            }
        }
    }

    /**
     * Copies the open span from the first needed entry on. Unlike {@link #forgetBefore}, this can cut inside a segment. The span is unchanged
     * until {@link #replaceByCopy}, and nothing may be appended before that.
     *
     * @return false if there is nothing to copy
     */
    boolean copyNeeded(SlotNeed need) throws IOException {
        SegmentedLog entries = open.orElseThrow().entries();
        Lsn first = need.first().compareTo(entries.first()) > 0 ? need.first() : entries.first();
        if (first.compareTo(entries.last()) > 0) {
            return false;
        }
        String name = nameOf(need.since());
        settleCopy(name);
        directories.create(name + COPY);
        try (SegmentedLog copy = SegmentedLog.open(directories.open(name + COPY), identity, limits, first, executor)) {
            Lsn next = first;
            while (next.compareTo(entries.last()) <= 0) {
                List<LogEntry> step = entries.read(next, STEP);
                copy.append(step, Durability.NONE);
                next = step.getLast().lsn().next();
            }
            copy.sync();
        } catch (IOException e) {
            settleCopy(name);
            throw e;
        }
        directories.sync();
        return true;
    }

    /** Puts the result of {@link #copyNeeded} in the place of the open span. After a failure, the caller must close and resume the span. */
    void replaceByCopy(SlotNeed need) throws IOException {
        String name = nameOf(need.since());
        replacing.writeLock().lock();
        try {
            open.orElseThrow().entries().close();
            delete(name);
            settleCopy(name);
            open = Optional.of(new Span(need.since(), open(need, need.first())));
        } finally {
            replacing.writeLock().unlock();
        }
    }

    private void settleCopy(String name) throws IOException {
        if (directories.exists(name + COPY)) {
            if (directories.exists(name)) {
                directories.delete(name + COPY);
            } else {
                directories.rename(name + COPY, name);
                directories.sync();
            }
        }
    }

    /** Returns the first command of the application in a range of the open span, both ends included. */
    Optional<Lsn> firstCommand(Lsn from, Lsn upTo) throws IOException {
        Lsn next = open.map(span -> span.entries().first())
                .filter(first -> first.compareTo(from) > 0)
                .orElse(from);
        while (next.compareTo(upTo) <= 0) {
            List<LogEntry> entries = read(next, STEP);
            if (entries.isEmpty()) {
                break;
            }
            for (LogEntry entry : entries) {
                if (entry.kind() == EntryKind.USER && entry.lsn().compareTo(upTo) <= 0) {
                    return Optional.of(entry.lsn());
                }
            }
            next = entries.getLast().lsn().next();
        }
        return Optional.empty();
    }

    /** Returns true if there are files besides those of the open span. */
    boolean hasClosedSpans() throws IOException {
        Optional<String> current = open.map(span -> nameOf(span.since()));
        return directories.names().stream().anyMatch(name -> !current.equals(Optional.of(name)));
    }

    /** Entries of any kind from an LSN on; empty if that is not here. */
    List<LogEntry> read(Lsn from, SliceLimits limits) throws IOException {
        replacing.readLock().lock();
        try {
            return readOpen(from, limits);
        } finally {
            replacing.readLock().unlock();
        }
    }

    private List<LogEntry> readOpen(Lsn from, SliceLimits limits) throws IOException {
        Optional<Span> span = open;
        if (span.isEmpty() || from.compareTo(span.get().entries().first()) < 0) {
            return List.of();
        }
        try {
            return span.get().entries().read(from, limits);
        } catch (LogTruncatedException meanwhile) {
            return List.of();
        }
    }

    /** The same from the beginning of the segment on that has the LSN. */
    List<LogEntry> readSegment(Lsn lsn, SliceLimits limits) throws IOException {
        Optional<Span> span = open;
        return span.isEmpty() || lsn.compareTo(span.get().entries().first()) < 0
                ? List.of()
                : read(span.get().entries().segmentStart(lsn), limits);
    }

    /** Segments to which nothing is added any more, oldest first. */
    List<SealedSegment.Range> sealed() {
        return open.map(span -> span.entries().sealed()).orElse(List.of());
    }

    /**
     * Opens the file of one of them.
     *
     * @throws IOException if it is not here any more
     */
    BlockFile open(SealedSegment.Range segment) throws IOException {
        return open.orElseThrow(() -> new IOException("the entries that slots need are closed"))
                .entries()
                .open(segment);
    }

    /** Bytes from an entry on. */
    public long bytesFrom(Lsn from) {
        return open.map(span -> span.entries().bytesFrom(from)).orElse(0L);
    }

    /** What it has is durable then. */
    void close() throws IOException {
        Optional<Span> closing = open;
        open = Optional.empty();
        if (closing.isPresent()) {
            closing.get().entries().close();
        }
    }
}
