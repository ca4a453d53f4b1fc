package io.quorate.statemachine.cluster.metadata;

import io.quorate.topology.PeerId;
import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import io.quorate.wal.stripe.chunk.ChunkUse;

/** A node as the cluster's metadata has it. Not for users to implement. */
@Stable
public interface NodeInfo {
    PeerId peer();

    String address();

    /** Returns the node's zone, or an empty text if it has none. */
    String zone();

    @Internal
    ChunkUse chunks();

    /** Returns false if the node was removed from the cluster. */
    boolean isRegistered();
}
