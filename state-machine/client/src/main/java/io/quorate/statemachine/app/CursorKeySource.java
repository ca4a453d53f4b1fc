package io.quorate.statemachine.app;

import io.quorate.wal.log.Bytes;
import java.util.Optional;

/** Supplies a cluster's key to an application that {@link SealsCursors}. Thread-safe. */
@FunctionalInterface
public interface CursorKeySource {
    int KEY_BYTES = 32;

    /**
     * Returns empty if there is no key, or if it cannot be read now. It may block for a few seconds.
     *
     * @param create true if the caller's shard has feature level 14, so that the cluster may get its key now
     */
    Optional<Bytes> key(boolean create);
}
