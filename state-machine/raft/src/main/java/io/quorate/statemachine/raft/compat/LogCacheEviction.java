package io.quorate.statemachine.raft.compat;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLogIndex;
import org.apache.ratis.server.raftlog.segmented.CacheInvalidationPolicy;
import org.apache.ratis.util.AwaitToRun;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps Ratis' log cache near its configured size while a replica has many entries to apply, and lets the log close during an eviction. */
public final class LogCacheEviction {
    private static final Logger log = LoggerFactory.getLogger(LogCacheEviction.class);
    private static final String SEGMENTED = "server.raftlog.segmented.";
    private static final String LOG_CLASS = SEGMENTED + "SegmentedRaftLog";
    private static final String CACHE_CLASS = SEGMENTED + "SegmentedRaftLogCache";
    private static final PrivateMember STATE = PrivateMember.field("ServerState", "RaftServerImpl", "state");
    private static final PrivateMember RAFT_LOG = PrivateMember.field("MemoizedSupplier", "ServerState", "log");
    static final PrivateMember CACHE = PrivateMember.field("SegmentedRaftLogCache", LOG_CLASS, "cache");
    private static final PrivateMember WORKER =
            PrivateMember.field("SegmentedRaftLogWorker", LOG_CLASS, "fileLogWorker");
    static final PrivateMember EVICTABLE =
            PrivateMember.field("RaftLogIndex", SEGMENTED + "SegmentedRaftLogWorker", "safeCacheEvictIndex");
    private static final PrivateMember LAST_CLOSED =
            PrivateMember.method("long", CACHE_CLASS, "getLastIndexInClosedSegments");
    private static final PrivateMember POLICY =
            PrivateMember.field("CacheInvalidationPolicy", CACHE_CLASS, "evictionPolicy");
    private static final PrivateMember CACHED = PrivateMember.method("long", CACHE_CLASS, "getCachedSegmentNum");
    private static final PrivateMember LIMIT = PrivateMember.method("int", CACHE_CLASS, "getMaxCachedSegments");
    static final PrivateMember EVICT = PrivateMember.method("void", SEGMENTED + "LogSegment", "evictCache");
    static final PrivateMember EVICTOR = PrivateMember.field("AwaitToRun", LOG_CLASS, "cacheEviction");
    private static final PrivateMember IS_FULL = PrivateMember.method("boolean", CACHE_CLASS, "shouldEvict");
    private static final PrivateMember EVICT_IF_FULL = PrivateMember.method("void", LOG_CLASS, "checkAndEvictCache");
    static final PrivateMember LOCK =
            PrivateMember.field("ReentrantReadWriteLock", "server.raftlog.RaftLogBase", "lock");

    static final List<Requirement> REQUIRED = List.of(
            STATE,
            RAFT_LOG,
            CACHE,
            WORKER,
            EVICTABLE,
            LAST_CLOSED,
            POLICY,
            CACHED,
            LIMIT,
            EVICT,
            EVICTOR,
            IS_FULL,
            EVICT_IF_FULL,
            LOCK);

    private LogCacheEviction() {}

    /**
     * Opens the log and corrects its eviction before any other thread uses it. Must be the last step of the state machine's initialization,
     * after which Ratis would open the log itself. It only warns if an application's own server runs a Ratis without these members.
     */
    public static void openLog(RaftServer.Division division) {
        if (!reaches(division)) {
            log.warn("this version of Ratis may keep all replayed entries on the heap");
            return;
        }
        Object raftLog = logOf(division);
        Object cache = CACHE.get(raftLog);
        // Until it closes another segment, Ratis would evict nothing after the snapshot, although all of it was just
        // read from disk.
        RaftLogIndex evictable = (RaftLogIndex) EVICTABLE.get(WORKER.get(raftLog));
        evictable.updateToMax((long) LAST_CLOSED.invoke(cache), change -> {});
        makeUpMissedEvictions(cache);
        replaceEvictor(division, raftLog, cache);
    }

    /**
     * Ratis closes a log under its write lock, and there interrupts and joins the thread that evicts. That thread may be waiting for the
     * same lock, and ignores the interrupt, so both would wait forever (RATIS-2719). The new thread gives up when it is interrupted.
     */
    private static void replaceEvictor(RaftServer.Division division, Object raftLog, Object cache) {
        Lock lock = ((ReadWriteLock) LOCK.get(raftLog)).writeLock();
        Runnable evict = () -> {
            if ((boolean) IS_FULL.invoke(cache)) {
                evictUnlessInterrupted(raftLog, lock);
            }
        };
        AwaitToRun original = (AwaitToRun) EVICTOR.get(raftLog);
        AwaitToRun replacement = new AwaitToRun(division.getMemberId() + "-cacheEviction", evict);
        EVICTOR.set(raftLog, replacement);
        replacement.start();
        original.close();
    }

    private static void evictUnlessInterrupted(Object raftLog, Lock lock) {
        try {
            lock.lockInterruptibly();
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            return;
        }
        try {
            EVICT_IF_FULL.invoke(raftLog);
        } finally {
            lock.unlock();
        }
    }

    static boolean reaches(RaftServer.Division division) {
        return STATE.belongsTo(division)
                && REQUIRED.stream().allMatch(member -> member.missing().isEmpty());
    }

    /** Returns the log's writer, and opens the log if that has not happened yet. */
    static Object workerOf(RaftServer.Division division) {
        return WORKER.get(logOf(division));
    }

    static Object logOf(RaftServer.Division division) {
        return ((Supplier<?>) RAFT_LOG.get(STATE.get(division))).get();
    }

    /**
     * Ratis evicts one unapplied segment for each new one, and none if its thread misses the signal. A second pass works off that excess.
     * The policy needs a proxy because one of its parameter types is not public.
     */
    private static void makeUpMissedEvictions(Object cache) {
        Object policy = POLICY.get(cache);
        int usual =
                (int) LIMIT.invoke(cache) + 2; // The newest closed segment and the one being applied cannot be evicted.
        InvocationHandler twoPasses = (proxy, method, arguments) -> {
            Object result = method.invoke(policy, arguments);
            if (result instanceof List<?> segments && (long) CACHED.invoke(cache) - segments.size() > usual) {
                segments.forEach(EVICT::invoke);
                return method.invoke(policy, arguments);
            }
            return result;
        };
        Class<?> type = CacheInvalidationPolicy.class;
        POLICY.set(cache, Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, twoPasses));
    }
}
