package io.quorate.wal.engine;

import java.io.IOException;
import java.util.Optional;

/** Keeps a copy of another replica from filling the receiver's disk. Thread-safe. */
@FunctionalInterface
public interface CopyRoom {
    /** Accepts every copy. */
    CopyRoom UNLIMITED = bytes -> {};

    /**
     * Is called before each chunk, because other copies and the node's own shards use the same disk.
     *
     * @param bytes what is still to be received of the copy
     * @throws IOException if that does not fit; the message gives both sizes
     */
    void require(long bytes) throws IOException;

    /** Returns the size of the largest copy that fitted at the last check. */
    default long receivableBytes() {
        return Long.MAX_VALUE;
    }

    /** Returns why a member that catches up must not add so many bytes to its log now. The text gives the space that is needed and free. */
    default Optional<String> objectionToLog(long bytes) {
        return Optional.empty();
    }

    /** Returns true if files that only save work should be deleted, because the disk is nearly full or has just refused a copy. Does not block. */
    default boolean isShort() {
        return false;
    }

    /** Returns how much an outgoing copy may hold of files that its replica has replaced; {@link Long#MAX_VALUE} for no limit. Does not block. */
    default long pinnableBytes() {
        return Long.MAX_VALUE;
    }
}
