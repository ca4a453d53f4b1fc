package io.quorate.statemachine.store.apply;

import io.quorate.wal.engine.LogProgress;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Estimates the disk space of a replica's log by index. The entries from before the replica was opened count as one block, because they
 * are not applied again. Not thread-safe.
 */
final class LogSizes {
    /** About what an engine stores around each entry. */
    private static final long ENTRY_OVERHEAD_BYTES = 64;

    private static final long LEAST_STEP_BYTES = 64 << 10;
    private static final int STEPS = 1024;

    private final long openedIndex;

    /** The bytes from the opening up to an index. Invariant: never empty. The steps grow with the log, which bounds their number. */
    private final NavigableMap<Long, Long> steps = new TreeMap<>();

    private long lastIndex;
    private long totalBytes;
    private long nextStepBytes = LEAST_STEP_BYTES;
    private long earlierEntries;
    private long earlierBytes;

    LogSizes(long openedIndex) {
        this.openedIndex = openedIndex;
        this.lastIndex = openedIndex;
        steps.put(openedIndex, 0L);
    }

    long openedIndex() {
        return openedIndex;
    }

    void applied(long index, long payloadBytes) {
        lastIndex = index;
        totalBytes += payloadBytes + ENTRY_OVERHEAD_BYTES;
        if (totalBytes >= nextStepBytes) {
            steps.put(index, totalBytes);
            long span = totalBytes - steps.firstEntry().getValue();
            nextStepBytes = totalBytes + Math.max(LEAST_STEP_BYTES, span / STEPS);
        }
    }

    /**
     * Estimates the block from before the opening.
     *
     * @param logBytes of the whole log; 0 if the engine does not measure it
     * @param sampledBytes in that case, the mean payload of some entries of the block
     */
    void measured(LogProgress log, long logBytes, long sampledBytes) {
        earlierEntries = entriesBeforeOpening(log);
        long unapplied = Math.max(0, log.logged() - lastIndex);
        double bytesEach = logBytes > 0
                ? (double) (logBytes - totalBytes) / Math.max(1, earlierEntries + unapplied)
                : sampledBytes + ENTRY_OVERHEAD_BYTES;
        earlierBytes = (long) (earlierEntries * Math.max(ENTRY_OVERHEAD_BYTES, bytesEach));
    }

    long entriesBeforeOpening(LogProgress log) {
        return log.first() < 0 ? 0 : Math.max(0, openedIndex - log.first() + 1);
    }

    long earlierEntries() {
        return earlierEntries;
    }

    long earlierBytes() {
        return earlierBytes;
    }

    /** Returns the size of all entries since the opening, including those that were purged. */
    long totalBytes() {
        return totalBytes;
    }

    /** Returns the size of the entries after one index, up to another. It leaves out the block from before the opening. */
    long bytesBetween(long after, long upTo) {
        return Math.max(0, bytesUpTo(upTo) - bytesUpTo(after));
    }

    private long bytesUpTo(long index) {
        return steps.floorEntry(Math.max(index, steps.firstKey())).getValue();
    }

    /** Returns the last known index that at least so many bytes follow; -1 if there is none. */
    long indexFollowedBy(long bytes) {
        long index = -1;
        for (Map.Entry<Long, Long> step : steps.entrySet()) {
            if (totalBytes - step.getValue() < bytes) {
                break;
            }
            index = step.getKey();
        }
        return index;
    }

    /** Forgets the log up to an index that is not before the opening. */
    void purged(long index) {
        steps.headMap(steps.floorKey(Math.max(index, steps.firstKey())), false).clear();
        earlierEntries = 0;
        earlierBytes = 0;
    }
}
