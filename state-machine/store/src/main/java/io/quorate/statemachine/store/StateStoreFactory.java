package io.quorate.statemachine.store;

import io.quorate.topology.api.Stable;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** Opens stores. A node may open those of several shards at once, on threads of its own. */
@Stable
public interface StateStoreFactory {
    /**
     * Opens a store at the position of a checkpoint, or empty. What lies in the live directory is removed first: a restart never
     * goes on from it. The checkpoint is left unchanged and may be removed afterwards.
     *
     * @param live directory for the running state; made if absent, on the same file system as the checkpoint
     * @throws StateStoreException if the checkpoint is damaged or of an unknown version; names the file
     */
    StateStore open(Path live, Optional<Path> checkpoint);

    /**
     * Opens an empty store that is written as fast as it goes, then checkpointed and closed, as by a restore. One thread at a time uses it, and
     * no client waits for it: an engine may choose other settings for that. Else as {@link #open}, which must open its checkpoints.
     */
    default StateStore openToLoad(Path live) {
        return open(live, Optional.empty());
    }

    /**
     * Reads a checkpoint without opening or changing it. A node uses this to find damage early, and to confine it to one replica. By default,
     * nothing is checked.
     *
     * @param bytesRead hears of the progress, and may block to slow it down
     * @throws StateStoreException with a {@link io.quorate.wal.log.CorruptFormatException} as its cause if the checkpoint is damaged
     */
    default void verify(Path checkpoint, LongConsumer bytesRead) {}

    /**
     * As {@link #open}, but may leave parts of the checkpoint unread. The store must then check each part before it returns anything from it.
     * After a read of the latest user keys has failed, it must refuse writes, because the application may have caught that failure.
     *
     * @param onDamage is told of damage that the open store finds, on the thread that found it
     */
    default StateStore resume(Path live, Optional<Path> checkpoint, Consumer<StateStoreException> onDamage) {
        return open(live, checkpoint);
    }

    /** Returns whether {@link #resume} leaves parts of this checkpoint unread, so that the caller has to {@link #verify} it later. */
    default boolean defersChecks(Path checkpoint) {
        return false;
    }
}
