package io.quorate.wal.stripe.store;

import io.quorate.topology.NodeId;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.stripe.StripeCommand;
import io.quorate.wal.stripe.StripedObject;
import io.quorate.wal.stripe.StripedObjects.Listing;
import java.io.IOException;
import java.util.Optional;
import java.util.UUID;

/** The log of the shard that owns striped objects. Blocking and thread-safe. */
public interface ObjectLog {
    /** Id of the shard's consensus group, which every chunk carries. */
    UUID group();

    /** The objects after everything that was committed before the call. */
    Listing objects() throws IOException;

    /** One of the published ones, likewise. */
    default Optional<StripedObject> find(String name) throws IOException {
        return objects().find(name);
    }

    /**
     * Commits a change; may commit it more than once.
     *
     * @return LSN of the last entry that carried it
     * @throws RefusedException if it makes no sense: nothing was changed
     * @throws IOException if it is not known whether it was committed
     */
    Lsn change(StripeCommand command) throws IOException;

    /** Is told when a read, a rebuild or a scrub finds that damage has destroyed a stripe. It must not throw. The default does nothing. */
    default void destroyed(StripedObject object, long stripe) {}

    /**
     * Is told when a scrub cannot rewrite a damaged chunk, with that chunk's node, and without a node when a whole pass has left nothing
     * wrong. It must not throw. The default does nothing.
     */
    default void scrubbed(Optional<NodeId> unrepaired) {}
}
