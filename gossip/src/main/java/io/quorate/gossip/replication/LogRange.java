package io.quorate.gossip.replication;

import java.util.List;

/**
 * The first batches of a log that a peer lacks.
 *
 * @param batches in the order of the log, which is a causal order
 * @param more the size limit cut the range short
 */
public record LogRange(List<WriteBatch> batches, boolean more) {
    /** The answer if the peer lacks nothing, or lacks writes that the log no longer holds. */
    public static final LogRange EMPTY = new LogRange(List.of(), false);

    public LogRange {
        batches = List.copyOf(batches);
    }
}
