package io.quorate.statemachine.raft;

import io.quorate.statemachine.raft.compat.LogCache;
import io.quorate.wal.resource.HeapShares;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the logs of all groups of a node within their share of the heap. Their indexes may take half of that, and their caches get the rest.
 * The largest are freed first, whether or not their entries are applied. The entries that absent members lack may take as much again.
 * Thread-safe.
 */
final class LogCacheBudget {
    private static final Logger log = LoggerFactory.getLogger(LogCacheBudget.class);

    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** Purges are planned less often, because that reads the position of each member. */
    private static final long PURGE_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long LEAST_SEGMENT_BYTES = 256 << 10;

    private final long budgetBytes;
    private final Executor threads;
    private final LogIndexBudget index;
    private final Map<LogCache, EarlyPurge> purges = new ConcurrentHashMap<>();
    private final Set<LogCache> caches = purges.keySet();
    private final Set<LogCache> shedding = ConcurrentHashMap.newKeySet();

    /** As of the last check, with the groups that were opened since. */
    private final AtomicLong heldBytes = new AtomicLong();

    /** Only the thread that calls {@link #check} uses it. */
    private long checkedNanos = System.nanoTime();

    private long purgesCheckedNanos = checkedNanos;

    /** @param threads may be blocked by a group whose disk hangs, one for each such group */
    LogCacheBudget(HeapShares heap, Executor threads) {
        this.budgetBytes = heap.bytesOf(HeapShares.Share.RAFT_LOGS);
        this.index = new LogIndexBudget(budgetBytes / 2 / LogCache.INDEX_BYTES_PER_ENTRY);
        this.threads = threads;
    }

    /** Must be called after the group's log is opened, which loads its newest segments, and before the group starts. */
    synchronized void admit(RaftServer.Division division, EarlyPurge purge) {
        LogCache cache = new LogCache(division);
        if (heldBytes.addAndGet(cache.bytes() + cache.entries() * LogCache.INDEX_BYTES_PER_ENTRY) > budgetBytes) {
            cache.shedBeforeStart();
        }
        purges.put(cache, purge);
        // Each group that lags or replays needs one segment in the heap, and the indexes may take half of the budget.
        long segmentBytes = Math.max(LEAST_SEGMENT_BYTES, budgetBytes / 2 / caches.size());
        caches.forEach(each -> each.limitSegments(segmentBytes));
    }

    /** Begins to free caches if they exceed the budget. It frees a quarter more, so that this is rare. Never blocks. */
    void check(long nowNanos) {
        if (nowNanos - checkedNanos < CHECK_NANOS) {
            return;
        }
        checkedNanos = nowNanos;
        caches.removeIf(LogCache::isClosed);
        long[] lengths = caches.stream().mapToLong(LogCache::entries).toArray();
        long entries = Arrays.stream(lengths).sum();
        // An index that cannot be purged must not take the whole cache away.
        long held = caches.stream().mapToLong(LogCache::bytes).sum()
                + Math.min(entries, index.maxEntries()) * LogCache.INDEX_BYTES_PER_ENTRY;
        heldBytes.set(held);
        if (held > budgetBytes) {
            shed(held - budgetBytes * 3 / 4);
        }
        closeLongSegments(index.segmentEntries(lengths.length));
        if (nowNanos - purgesCheckedNanos >= PURGE_CHECK_NANOS) {
            purgesCheckedNanos = nowNanos;
            purges.forEach((cache, purge) -> {
                purge.repeatSkippedCompaction(cache);
                purge.crowdsHeap(cache, !index.hasRoomForTransfers(entries));
            });
            if (entries > index.maxEntries()) {
                purge(new ArrayList<>(purges.entrySet()), entries);
            }
        }
    }

    private void purge(List<Map.Entry<LogCache, EarlyPurge>> logs, long entries) {
        long[] lacked = logs.stream()
                .mapToLong(each -> each.getValue().lackedEntries(each.getKey()))
                .toArray();
        long[] forAbsent = index.keptForAbsent(entries, lacked);
        long[] lengths = new long[logs.size()];
        Arrays.setAll(lengths, i -> Math.max(0, logs.get(i).getKey().entries() - forAbsent[i]));
        long kept = index.keptEntries(lengths);
        for (int i = 0; i < lengths.length; i++) {
            if (lengths[i] > kept) {
                EarlyPurge purge = logs.get(i).getValue();
                purge.begin(logs.get(i).getKey(), kept, forAbsent[i], index.hasRoomForTransfers(entries));
            }
        }
    }

    private void closeLongSegments(long entries) {
        for (LogCache cache : caches) {
            if (cache.openEntries() >= entries && shedding.add(cache)) {
                threads.execute(() -> shed(cache, () -> cache.closeSegmentAt(entries)));
            }
        }
    }

    private void shed(long bytes) {
        List<Map.Entry<LogCache, Long>> largestFirst = caches.stream()
                .filter(cache -> !shedding.contains(cache))
                .map(cache -> Map.entry(cache, cache.spareBytes()))
                .filter(spare -> spare.getValue() > 0)
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .toList();
        long left = bytes;
        for (int i = 0; i < largestFirst.size() && left > 0; i++) {
            LogCache cache = largestFirst.get(i).getKey();
            left -= largestFirst.get(i).getValue();
            shedding.add(cache);
            threads.execute(() -> shed(cache, cache::shed));
        }
    }

    private void shed(LogCache cache, Runnable step) {
        try {
            step.run();
        } catch (IllegalStateException e) {
            log.warn("a log's cache cannot be freed now; it is tried again", e);
        } finally {
            shedding.remove(cache);
        }
    }
}
