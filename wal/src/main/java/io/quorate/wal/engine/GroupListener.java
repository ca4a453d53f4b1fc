package io.quorate.wal.engine;

import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The replica that a group drives.
 *
 * <p>{@link #restore}, {@link #apply}, {@link #install}, {@link #leaderReady}, {@link #compactableUpTo} and {@link #close} are
 * <em>ordered</em>: the engine calls them one at a time, each visible to the next, on any thread. They run the application and wait
 * for the disk, so they do not belong on a thread that consensus needs. The other methods may be called from any thread at any time.
 */
public interface GroupListener extends Closeable {
    /**
     * Opens the newest checkpoint, or an empty state. Delivery continues after the checkpoint. A restored shard begins with the same
     * checkpoint on all members and an empty log; its leaders must use higher epochs than that checkpoint's.
     *
     * @param logEnd the last index in this replica's log, which bounds what it can have applied before; -1 if the log is empty
     */
    Optional<StateCheckpoint> restore(long logEnd) throws IOException;

    /**
     * Applies the next committed entry. Every replica gets the same entries with the same epochs, and epochs never fall. The engine
     * delivers only indices up to its own {@link LogProgress#durable}, so that a restart can bound what was applied.
     *
     * @param more true if the next entry follows at once, so that both can share a write to the store
     * @return false if the replica is halted: the engine delivers nothing more until it has {@linkplain #install installed} a checkpoint
     *     or the group is opened again
     */
    boolean apply(ChosenEntry entry, boolean more);

    /** Returns the newest checkpoint. Its files never change, but may be deleted after two further checkpoints; link them to send them. */
    Optional<StateCheckpoint> newestCheckpoint() throws IOException;

    /**
     * Reports that a part of a checkpoint is being sent. For some minutes, {@link #compactableUpTo} then spares a bounded amount of the
     * log after it, from which the receiver will catch up. Does not block.
     *
     * @param sizeBytes of all the checkpoint's files
     */
    default void sending(long index, long sizeBytes) {}

    /** The transfer of a checkpoint was ended for lack of room. The replica neither keeps nor offers that checkpoint any more. Does not block. */
    default void abandoned(long index) {}

    /** Returns the checkpoint at an index, if it still exists, and keeps it like one that is {@linkplain #sending being sent}. */
    default Optional<StateCheckpoint> retainCheckpoint(long index) throws IOException {
        return Optional.empty();
    }

    /**
     * Reads another member's checkpoint without installing it, which may take long. An engine calls this before it commits itself to
     * {@link #install}, so that damage on the sender's disk does not spread.
     *
     * @throws IOException if the checkpoint is incomplete or damaged; the message names the file
     */
    default void verify(StateCheckpoint received) throws IOException {}

    /** The same, but need not read the files again if each was compared with the manifest as it arrived. */
    default void verify(StateCheckpoint received, boolean filesChecked) throws IOException {
        verify(received);
    }

    /**
     * Replaces the state by another member's checkpoint, which is ahead of all that was delivered. The directory must be synced and below
     * the engine's own; this call moves it away. When the call returns, a restart begins at this checkpoint.
     *
     * @return false if the replica is halted nevertheless
     * @throws IOException if it was not installed; the directory is moved back then, and the replica may be halted
     */
    boolean install(StateCheckpoint received) throws IOException;

    /**
     * Returns the index up to which the log may be deleted; -1 for none. A durable checkpoint covers it.
     *
     * @param slowest the index up to which every member has the log; -1 if that is not known
     */
    long compactableUpTo(long slowest) throws IOException;

    /** This replica leads and was given all that earlier leaders committed. The group's status is already {@code LEADER}. */
    void leaderReady();

    /** This replica does not lead, or another leader is now known. Does not block. */
    void leaderLost();

    /** The log cannot be written. The node reports it, and opens the group again if the cause was a full disk. Does not block. */
    void logFailed(Throwable cause);

    /**
     * Holds new appends in the node's queue, for a transfer of leadership or a change of members.
     *
     * @return completes when no proposal is in flight
     * @throws IllegalStateException if proposals are paused already
     */
    CompletableFuture<Void> pauseProposals();

    /** Returns false while a halted replica must keep its state, so that fetching a checkpoint is pointless. Any thread may call this. */
    default boolean takesCheckpoints() {
        return true;
    }

    /** Ends a pause. If this replica no longer leads, the queued appends are rejected. */
    void resumeProposals();

    /** Closes the state. The engine has failed all open proposals, and makes no further call. */
    @Override
    void close() throws IOException;

    /** Returns what the engine consults before it votes or overwrites entries. It is valid after {@link #restore}. */
    default LogGuard guard() {
        return LogGuard.NONE;
    }

    /** Notes any event of a group that {@linkplain ConsensusGroup#reportsActivity reports them}. Any thread may call it; it does not block. */
    default void noteActivity() {}
}
