package io.quorate.statemachine.raft.compat;

import java.util.List;
import java.util.function.Predicate;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.server.raftlog.RaftLogIndex;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.AutoCloseableLock;

/** The entries that one group's log keeps on the heap. Ratis itself never frees those of the open segment. Thread-safe. */
public final class LogCache {
    /** The heap that Ratis' index takes for each entry of the log, whether or not the entry is cached. */
    public static final int INDEX_BYTES_PER_ENTRY = 320;

    /** The heap that a cached entry takes beyond its serialized size, which is all that Ratis counts. */
    private static final int OBJECT_BYTES_PER_ENTRY = 288;

    /** A purge leaves this many entries, so that a follower which is a moment behind needs no checkpoint. */
    private static final int LEAST_KEPT_ENTRIES = 128;

    /** A smaller segment is not worth a file of its own. */
    private static final long LEAST_CLOSED_BYTES = 32 << 10;

    private static final String SEGMENTED = "server.raftlog.segmented.";
    private static final String CACHE_CLASS = SEGMENTED + "SegmentedRaftLogCache";
    private static final String SEGMENT_CLASS = SEGMENTED + "LogSegment";
    private static final PrivateMember CLOSED = PrivateMember.field("LogSegmentList", CACHE_CLASS, "closedSegments");
    private static final PrivateMember SEGMENTS =
            PrivateMember.field("List", CACHE_CLASS + "$LogSegmentList", "segments");
    private static final PrivateMember OPEN = PrivateMember.field("LogSegment", CACHE_CLASS, "openSegment");
    private static final PrivateMember ROLL = PrivateMember.method("void", CACHE_CLASS, "rollOpenSegment", "boolean");
    private static final PrivateMember CLOSE_FILE =
            PrivateMember.method("void", SEGMENTED + "SegmentedRaftLogWorker", "closeLogSegment", "LogSegment");
    private static final PrivateMember SEGMENT_LIMIT =
            PrivateMember.field("long", SEGMENTED + "SegmentedRaftLog", "segmentMaxSize");
    private static final PrivateMember BYTES = PrivateMember.method("long", SEGMENT_CLASS, "getTotalCacheSize");
    private static final PrivateMember FIRST = PrivateMember.method("long", SEGMENT_CLASS, "getStartIndex");
    private static final PrivateMember LAST = PrivateMember.method("long", SEGMENT_CLASS, "getEndIndex");
    private static final PrivateMember HANDED_OVER =
            PrivateMember.method("long", "StateMachineUpdater", "getLastAppliedIndex");

    static final List<Requirement> REQUIRED =
            List.of(SEGMENT_LIMIT, CLOSED, SEGMENTS, OPEN, ROLL, CLOSE_FILE, BYTES, FIRST, LAST, HANDED_OVER);

    private final RaftServer.Division division;
    private final RaftLogBase log;
    private final Object cache;
    private final Object worker;
    private final List<?> closed;
    private final long configuredSegmentBytes;

    /** The division's log must be open. */
    public LogCache(RaftServer.Division division) {
        this.division = division;
        this.log = (RaftLogBase) LogCacheEviction.logOf(division);
        this.cache = LogCacheEviction.CACHE.get(log);
        this.worker = LogCacheEviction.workerOf(division);
        this.closed = (List<?>) SEGMENTS.get(CLOSED.get(cache));
        this.configuredSegmentBytes = (long) SEGMENT_LIMIT.get(log);
    }

    public RaftServer.Division division() {
        return division;
    }

    /** Returns true once the log has been closed. */
    public boolean isClosed() {
        return !log.isOpened();
    }

    /** Makes new segments smaller than configured. Ratis reads a whole segment into the heap to apply one of its entries. */
    public void limitSegments(long bytes) {
        SEGMENT_LIMIT.set(log, Math.min(bytes, configuredSegmentBytes));
    }

    /** Returns the heap that all cached entries take. */
    public long bytes() {
        return closedBytes(segment -> true) + openBytes();
    }

    /** Returns how much {@link #shed} can free now or soon. */
    public long spareBytes() {
        return closedBytes(spareSegments()) + (isWorthClosing() ? openBytes() : 0);
    }

    /**
     * Selects the closed segments that need not be cached: all committed ones, except the one from which the apply thread reads. So a
     * replica holds no more when it lags. The last committed entry must be in a later segment, unless it is applied, because until then a
     * truncation may still have to rename the segment's file.
     */
    private Predicate<Object> spareSegments() {
        if (!division.getInfo().getLifeCycleState().isRunning()) {
            return segment -> false;
        }
        long settled = settled();
        long next = (long) HANDED_OVER.invoke(UpdaterSignal.updaterOf(division)) + 1;
        return segment -> {
            long last = (long) LAST.invoke(segment);
            return last <= settled && (last < next || (long) FIRST.invoke(segment) > next);
        };
    }

    /** Returns the index up to which segments may be freed; -1 if the group is not running. */
    private long settled() {
        return division.getInfo().getLifeCycleState().isRunning()
                ? Math.max(applied(), log.getLastCommittedIndex() - 1)
                : -1;
    }

    private long applied() {
        return division.getInfo().getLifeCycleState().isRunning()
                ? division.getInfo().getLastAppliedIndex()
                : -1;
    }

    private long closedBytes(Predicate<Object> selected) {
        long sum = 0;
        for (Object segment : closed) {
            sum += selected.test(segment) ? heapBytes(segment) : 0;
        }
        return sum;
    }

    private long openBytes() {
        Object open = OPEN.get(cache);
        return open == null ? 0 : heapBytes(open);
    }

    /** Ratis caches a segment whole or not at all. */
    private static long heapBytes(Object segment) {
        long serialized = (long) BYTES.invoke(segment);
        return serialized == 0 ? 0 : serialized + OBJECT_BYTES_PER_ENTRY * entriesOf(segment);
    }

    private static long entriesOf(Object segment) {
        return (long) LAST.invoke(segment) - (long) FIRST.invoke(segment) + 1;
    }

    /** Returns the number of entries in the log. */
    public long entries() {
        return closed.stream().mapToLong(LogCache::entriesOf).sum() + openEntries();
    }

    /** Returns the number of entries in the open segment. */
    public long openEntries() {
        Object open = OPEN.get(cache);
        return open == null ? 0 : entriesOf(open);
    }

    /** Returns the end of the last applied segment, up to a limit, that must go for the log to become this short; -1 if none can go. */
    public long purgeIndex(long keptEntries, long limit) {
        long left = entries();
        long index = -1;
        for (Object segment : closed) {
            long last = (long) LAST.invoke(segment);
            if (left <= keptEntries || last > Math.min(limit, applied() - LEAST_KEPT_ENTRIES)) {
                break;
            }
            left -= entriesOf(segment);
            index = last;
        }
        return index;
    }

    /** Returns the index of the newest durable checkpoint that Ratis knows; -1 if there is none. */
    public long checkpointIndex() {
        SnapshotInfo newest = division.getStateMachine().getLatestSnapshot();
        return newest == null ? -1 : newest.getIndex();
    }

    /** Deletes the segments up to an applied index, as far as a checkpoint covers them. It blocks while the log's queue is full. */
    public void purge(long index) {
        whileOpen(() -> log.purge(Math.min(index, checkpointIndex())));
    }

    /** Closes the open segment if it has at least this many entries. It blocks while the log's queue is full. */
    public void closeSegmentAt(long entries) {
        whileOpen(() -> {
            if (openEntries() >= entries && applied() >= 0) {
                closeSegment();
            }
        });
    }

    private boolean isWorthClosing() {
        Object open = OPEN.get(cache);
        return open != null
                && (long) BYTES.invoke(open) >= LEAST_CLOSED_BYTES
                && (long) FIRST.invoke(open) <= settled();
    }

    /** Frees all closed segments. Must be called before the group starts. */
    public void shedBeforeStart() {
        closed.forEach(LogCacheEviction.EVICT::invoke);
    }

    /**
     * Frees the spare segments, and closes the open one, so that a later call can free it. The next append begins a new segment, as after
     * a truncation. It blocks while the log's queue is full.
     */
    public void shed() {
        whileOpen(this::shedSpare);
    }

    private void whileOpen(Runnable change) {
        // Ratis also closes the open segment when it installs a snapshot, and then holds only the division's lock.
        synchronized (division) {
            AutoCloseableLock lock = log.writeLock();
            try {
                if (!isClosed()) {
                    change.run();
                }
            } finally {
                lock.close();
            }
        }
    }

    private void shedSpare() {
        Predicate<Object> spare = spareSegments();
        long readable = ((RaftLogIndex) LogCacheEviction.EVICTABLE.get(worker)).get();
        for (Object segment : closed) {
            if ((long) LAST.invoke(segment) <= readable && spare.test(segment)) {
                LogCacheEviction.EVICT.invoke(segment);
            }
        }
        if (isWorthClosing()) {
            closeSegment();
        }
    }

    private void closeSegment() {
        CLOSE_FILE.invoke(worker, OPEN.get(cache));
        ROLL.invoke(cache, false);
    }
}
