package io.quorate.wal.engine;

import io.quorate.wal.log.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;

/**
 * The node's side of a {@link MultiMasterGroup}: an ordered key-value store with checkpoints. What was written after the newest
 * checkpoint is lost at a restart, and the engine writes it again from its logs.
 *
 * <p>The engine calls {@link #restore}, {@link #write}, {@link #latest}, {@link #install} and {@link #close} one at a time. The other
 * methods may be called from any thread.
 */
public interface ReplicaStore extends Closeable {
    /** Keys in the order of their unsigned bytes. */
    interface View {
        Optional<Bytes> get(Bytes key);

        /** Visits the keys from {@code from} up to but excluding {@code to}, until the visitor returns false. */
        void scan(Bytes from, Optional<Bytes> to, BiPredicate<Bytes, Bytes> visitor);

        /** Returns the position that was written with this state; empty before the first write. */
        Optional<Bytes> position();
    }

    /** A view that later writes do not change. */
    interface Snapshot extends View, AutoCloseable {
        @Override
        void close();
    }

    /** Opens the newest checkpoint, or an empty state. */
    void restore() throws IOException;

    /** Returns a view that follows the writes, until the next {@link #install}. */
    View latest();

    /** @throws io.quorate.wal.log.ReadUnavailableException if the store is closed or is being replaced */
    Snapshot snapshot();

    /**
     * Writes changes and the engine's position atomically, but not durably.
     *
     * @param changes an empty value deletes its key
     */
    void write(Map<Bytes, Optional<Bytes>> changes, Bytes position);

    /** Writes a durable checkpoint that covers at least all writes before the call. */
    void checkpoint() throws IOException;

    /** As {@link GroupListener#newestCheckpoint}. The index only orders the checkpoints of this replica. */
    Optional<StateCheckpoint> newestCheckpoint() throws IOException;

    /**
     * Reads another replica's checkpoint without installing it, which may take long.
     *
     * @return the position that it holds
     * @throws IOException if it is incomplete or damaged
     */
    Optional<Bytes> verify(Path received) throws IOException;

    /** The same, but need not read the files again if each was compared with the manifest as it arrived. */
    default Optional<Bytes> verify(Path received, boolean filesChecked) throws IOException {
        return verify(received);
    }

    /**
     * Replaces the state by a verified checkpoint. The directory must be synced and below the engine's own; this call moves it away.
     * When the call returns, a restart begins at this checkpoint.
     */
    void install(Path received) throws IOException;

    /** Returns why the node's disk takes no more entries, if it is nearly full. */
    Optional<String> diskFull();

    /** Returns the limit for checkpoints that this replica receives. */
    default CopyRoom room() {
        return CopyRoom.UNLIMITED;
    }

    /** Returns true if deletions may still be logged while the disk is nearly full. */
    default boolean takesDeletions() {
        return false;
    }

    /** Returns true if a log of this size, which is retained for another replica, must not grow any further. */
    default boolean isCrowdedBy(long retainedBytes) {
        return false;
    }

    /** The replica has stopped. The node reports it, and opens the group again if the cause was a full disk. Does not block. */
    void failed(Throwable cause);
}
