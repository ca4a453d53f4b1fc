package io.quorate.statemachine.store;

import io.quorate.statemachine.app.StateView;

/**
 * A store's help with one batch that does not fit into the heap, or that deletes ranges. Parts of the batch are written early. Until the
 * write that {@link #complete} announces, the store's views, snapshots and checkpoints show none of them. The thread that writes owns an
 * instance.
 */
public interface Staging extends AutoCloseable {
    /** Takes heap for the batch from what all stores share, until the close. Returns false if there is not so much. */
    boolean tryReserve(long bytes);

    /** Deletes the ranges, and then writes one keyspace of a batch. The caller closes the result. */
    Version write(Keyspace keyspace, DeletedRanges ranges, StateBatch part);

    /** Takes back all parts of a keyspace. */
    void undo(Keyspace keyspace);

    /** Makes the store's next write first delete these ranges of {@link Keyspace#USER}, and then show all parts. */
    void complete(DeletedRanges ranges);

    /** Takes back all parts, unless the batch was completed. If that fails, the store refuses all further writes and checkpoints. */
    @Override
    void close();

    /** A keyspace as it was after one part. */
    interface Version extends AutoCloseable {
        StateView view();

        /** Takes back the later parts of this keyspace. */
        void restore();

        @Override
        void close();
    }
}
