package io.quorate.wal.engine;

import java.io.IOException;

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
}
