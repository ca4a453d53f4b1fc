package io.quorate.statemachine.raft;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Divides the heap for Ratis' index among the logs of a node. The index has several objects for each entry on disk, which only a purge
 * frees. A purge leaves half of the budget in use, and open segments take at most another quarter.
 *
 * @param maxEntries how many entries all logs may have together
 */
record LogIndexBudget(long maxEntries) {
    /** Shorter segments would slow a single writer down, because each new file costs several fsyncs. */
    private static final long LEAST_SEGMENT_ENTRIES = 256;

    private static final int FACTOR_DURING_TRANSFER = 3;

    /** The budget of a heap of 128 MiB, which has nothing to spare. */
    private static final long SMALL_HEAP_ENTRIES = 52_000;

    /** Returns the length at which a segment is closed, because Ratis purges and loads only whole segments. */
    long segmentEntries(int logs) {
        return Math.max(LEAST_SEGMENT_ENTRIES, maxEntries / 4 / Math.max(1, logs));
    }

    /** Returns how many entries each log may keep. Long logs get the room that short ones leave. */
    long keptEntries(long... lengths) {
        if (Arrays.stream(lengths).sum() <= maxEntries) {
            return maxEntries;
        }
        long[] sorted = Arrays.stream(lengths).sorted().toArray();
        long room = maxEntries / 2;
        int next = 0;
        while (sorted[next] <= room / (sorted.length - next)) {
            room -= sorted[next++];
        }
        return Math.max(2 * LEAST_SEGMENT_ENTRIES, room / (sorted.length - next));
    }

    /**
     * Returns how many entries each log may keep for absent members, beyond its share of the budget. They may take twice the budget, less
     * on a small heap. Once all logs together exceed both, the longest of them keep none.
     *
     * @param entries in all logs
     * @param lacked how many entries of each log an absent member lacks
     */
    long[] keptForAbsent(long entries, long... lacked) {
        long allowed = 2 * Math.max(0, maxEntries - SMALL_HEAP_ENTRIES);
        long[] kept = lacked.clone();
        if (entries <= maxEntries + allowed) {
            return kept;
        }
        long sum = Arrays.stream(kept).sum();
        List<Integer> longestFirst = IntStream.range(0, lacked.length)
                .boxed()
                .sorted(Comparator.comparingLong((Integer log) -> -lacked[log]))
                .toList();
        for (int log : longestFirst) {
            if (sum > allowed) {
                sum -= kept[log];
                kept[log] = 0;
            }
        }
        return kept;
    }

    /** Returns true if logs with this many entries together may keep what follows a checkpoint that another member receives. */
    boolean hasRoomForTransfers(long entries) {
        return entries <= FACTOR_DURING_TRANSFER * maxEntries;
    }
}
