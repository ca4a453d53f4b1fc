package io.quorate.statemachine.raft;

import java.util.Arrays;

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

    /** Returns true if logs with this many entries together may keep what follows a checkpoint that another member receives. */
    boolean hasRoomForTransfers(long entries) {
        return entries <= FACTOR_DURING_TRANSFER * maxEntries;
    }
}
