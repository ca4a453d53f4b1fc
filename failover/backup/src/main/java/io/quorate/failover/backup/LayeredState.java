package io.quorate.failover.backup;

import io.quorate.statemachine.cluster.metadata.AdminJson.IfSet;
import java.util.List;

/**
 * A state in a scheduled backup: sorted layers of rows, of which each holds the differences from those before it. Pure.
 *
 * @param layers of {@link StateRow}s, the oldest first; earlier backups may have written all of them
 * @param outline of {@link PartOutline}s, which divide the rows into the parts that the node sent
 * @param rowBytes the size of the state's rows
 * @param crc32c of the outlines, keys and values, in the order of the parts
 * @param digests each layer again, with digests in place of its values, so that the next backup need not read those. A restore does not
 *     use them. Empty in backups of release 0.4
 * @param sinceMillis when the backup began that wrote the first layer; 0 in backups of release 0.4
 */
record LayeredState(
        List<ObjectRun> layers,
        ObjectRun outline,
        long rowBytes,
        int crc32c,
        @IfSet List<ObjectRun> digests,
        @IfSet long sinceMillis) {
    /** Bounds the memory of a reader. */
    static final int MAX_LAYERS = 32;

    private static final int MIN_MERGED_LAYERS = 8;
    /** A merge uploads at most this fraction of the state again. */
    private static final int MERGED_FRACTION = 8;

    /**
     * Returns the layers that the next backup builds on. Any prefix of the layers is a state, so leaving out the newest ones merges them
     * into the next layer, and leaving out all makes a full copy.
     */
    List<ObjectRun> base() {
        if (layers.stream().mapToLong(ObjectRun::sizeBytes).sum() > 2 * rowBytes) {
            return List.of();
        }
        int kept = layers.size();
        long mergedBytes = 0;
        while (kept > 1) {
            long nextBytes = layers.get(kept - 1).sizeBytes();
            boolean isMuchLarger = mergedBytes > 0 && nextBytes > 2 * mergedBytes;
            if (isMuchLarger && layers.size() < MAX_LAYERS || mergedBytes + nextBytes > rowBytes / MERGED_FRACTION) {
                break;
            }
            mergedBytes += nextBytes;
            kept--;
        }
        if (layers.size() - kept >= MIN_MERGED_LAYERS) {
            return layers.subList(0, kept);
        }
        return layers.size() < MAX_LAYERS ? layers : List.of();
    }
}
