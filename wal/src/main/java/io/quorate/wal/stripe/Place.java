package io.quorate.wal.stripe;

import io.quorate.topology.NodeId;
import io.quorate.wal.log.Lsn;
import java.util.Objects;

/**
 * Where chunks lie, or are to lie.
 *
 * @param node that has them
 * @param epoch LSN of the entry that put them there: no two places of a shard's objects ever have the same node and epoch, so that what an
 *     old writer or an old disk holds is told from what counts
 */
public record Place(NodeId node, Lsn epoch) {
    public Place {
        Objects.requireNonNull(node, "node");
        Objects.requireNonNull(epoch, "epoch");
    }

    /** Such as {@code n1@42}. */
    @Override
    public String toString() {
        return node + "@" + epoch;
    }
}
