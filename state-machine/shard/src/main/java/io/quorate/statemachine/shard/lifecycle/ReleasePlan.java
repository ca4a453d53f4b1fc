package io.quorate.statemachine.shard.lifecycle;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Decides which replicas of a node release the space that their writes have left: dead rows, older checkpoints and log. RocksDB does not know
 * how many of its rows are dead, so all that a replica has grown since its last release counts as excess. The excess of all replicas together
 * may reach half of the spare space, which leaves the room that a compaction needs. Pure.
 *
 * @param due the replicas that should release their space, the most rewarding first
 * @param windowBytes how much log each of them may keep for readers
 */
record ReleasePlan<T>(List<T> due, long windowBytes) {
    /** A node with this much spare space releases nothing early. It is what a fast writer leaves while several stores are compacted. */
    static final long AMPLE_BYTES = 4L << 30;

    /** The default size of a Raft segment. */
    static final long SEGMENT_BYTES = 32 << 20;

    /** A release reads the store, so it must be able to free this share of it, within these limits. */
    private static final int WORTHWHILE_DIVISOR = 16;

    private static final long LEAST_WORTHWHILE_BYTES = 1 << 20;
    private static final long MOST_WORTHWHILE_BYTES = 8 << 20;

    /** The readers' windows together get this share of the spare space. */
    private static final int WINDOWS_DIVISOR = 8;

    /** A shorter window would mostly keep the rest of its segment, so none stays. */
    private static final long LEAST_WINDOW_BYTES = 4 << 20;

    /**
     * The space of one replica.
     *
     * @param fileBytes the size of its store and its checkpoints
     * @param settledBytes the size of those after its last release; 0 if there was none
     * @param pendingBytes the log since its last checkpoint
     * @param windowBytes the log that it keeps for readers
     */
    record Usage<T>(T replica, long fileBytes, long settledBytes, long pendingBytes, long windowBytes) {
        long excessBytes(long allowedWindowBytes) {
            return Math.max(0, fileBytes - settledBytes) + Math.max(pendingBytes, windowBytes - allowedWindowBytes);
        }

        long worthwhileBytes() {
            return Math.clamp(fileBytes / WORTHWHILE_DIVISOR, LEAST_WORTHWHILE_BYTES, MOST_WORTHWHILE_BYTES);
        }
    }

    ReleasePlan {
        due = List.copyOf(due);
    }

    /** @param spareBytes the free space beyond twice the reserve, which may be negative */
    static <T> ReleasePlan<T> of(List<Usage<T>> replicas, long spareBytes) {
        long windowBytes = windowBytes(replicas, spareBytes);
        long excessBytes = replicas.stream()
                .mapToLong(usage -> usage.excessBytes(windowBytes))
                .sum();
        List<T> due = new ArrayList<>();
        if (spareBytes < AMPLE_BYTES && excessBytes > spareBytes / 2) {
            Comparator<Usage<T>> byExcess = Comparator.comparingLong(usage -> usage.excessBytes(windowBytes));
            for (Usage<T> usage : replicas.stream().sorted(byExcess.reversed()).toList()) {
                if (excessBytes > spareBytes / 4 && usage.excessBytes(windowBytes) >= usage.worthwhileBytes()) {
                    due.add(usage.replica());
                    excessBytes -= usage.excessBytes(windowBytes);
                }
            }
        }
        return new ReleasePlan<>(due, windowBytes);
    }

    private static <T> long windowBytes(List<Usage<T>> replicas, long spareBytes) {
        long windows = replicas.stream()
                .filter(usage -> usage.windowBytes() >= LEAST_WORTHWHILE_BYTES)
                .count();
        long share = spareBytes / WINDOWS_DIVISOR / Math.max(1, windows);
        return share < LEAST_WINDOW_BYTES ? 0 : share;
    }
}
