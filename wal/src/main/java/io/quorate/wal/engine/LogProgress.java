package io.quorate.wal.engine;

/**
 * The extent of one replica's log, as indices. What a checkpoint covers counts as logged, durable and committed.
 *
 * @param first the first entry that {@link ConsensusGroup#read} can return
 * @param logged the last entry that was handed to the disk
 * @param durable the last entry that is on the disk
 * @param committed the last entry that is known to be committed, which may be ahead of this replica's log
 * @param receivedBytes the bytes received so far of a checkpoint that is on its way here
 */
public record LogProgress(long first, long logged, long durable, long committed, long receivedBytes) {
    /** The progress of a closed group. */
    public static final LogProgress NONE = new LogProgress(0, -1, -1, -1, 0);
}
