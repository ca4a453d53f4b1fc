package io.quorate.statemachine.shard.lifecycle;

import java.util.List;

/**
 * Divides a node's budget for the journals of messages, which is a sixth of its spare space, so that a compaction of them always fits. Each replica has two journals, and all get the
 * same limit. A replica's journals cannot be larger than the replica, so a small one leaves the rest of its share to the others. Pure.
 */
final class JournalBudget {
    /** Even a full disk keeps this much, so that a shard that goes back by a few seconds loses nothing. */
    static final long LEAST_BYTES = 16 << 20;

    private static final int SPARE_DIVISOR = 6;
    private static final int JOURNALS_PER_REPLICA = 2;

    private JournalBudget() {}

    /**
     * Returns the limit of each journal, which is positive; {@link Long#MAX_VALUE} if the replicas fit into the budget as they are.
     *
     * @param replicaBytes the size of each replica that can have journals
     * @param spareBytes the free space beyond twice the reserve, which may be negative
     */
    static long limitBytes(List<Long> replicaBytes, long spareBytes) {
        long leftBytes = Math.max(LEAST_BYTES, spareBytes / SPARE_DIVISOR);
        int leftReplicas = replicaBytes.size();
        for (long bytes : replicaBytes.stream().sorted().toList()) {
            long shareBytes = leftBytes / leftReplicas--;
            if (bytes > shareBytes) {
                return Math.max(1, shareBytes / JOURNALS_PER_REPLICA);
            }
            leftBytes -= bytes;
        }
        return Long.MAX_VALUE;
    }
}
