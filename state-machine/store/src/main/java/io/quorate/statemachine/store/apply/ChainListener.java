package io.quorate.statemachine.store.apply;

import io.quorate.statemachine.store.replica.LogChain;
import io.quorate.wal.engine.LogGuard;
import java.io.IOException;

/** Follows the checksums of what a replica applies. */
public interface ChainListener extends LogGuard {
    /** For a witness, and for a replica without a host. */
    ChainListener NONE = new ChainListener() {};

    /** The engine has opened a log that ends at this index, counting its checkpoint, and has not talked to any peer yet. */
    default void logOpened(long logEnd) throws IOException {}

    /** A batch was applied. Called by the thread that applies. */
    default void applied(LogChain chain) {}

    /** Everything in the chain is about to become visible and be acknowledged. Called by the thread that applies. */
    default void published(LogChain chain) {}

    /** Returns false if a received checkpoint with this chain must not replace the replica's data. */
    default boolean mayInstall(LogChain received) {
        return true;
    }

    default void close() {}

    /** Returns the chain that was published last. */
    default LogChain chain() {
        return LogChain.EMPTY;
    }
}
