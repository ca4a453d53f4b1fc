package io.quorate.wal.stripe.chunk;

import io.quorate.topology.NodeId;
import io.quorate.wal.log.Bytes;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The nodes that can hold chunks. Thread-safe. */
public interface ChunkNodes {
    /** For a node that knows no others. */
    ChunkNodes NONE = new ChunkNodes() {
        @Override
        public Set<NodeId> all() {
            return Set.of();
        }

        @Override
        public CompletableFuture<Bytes> call(NodeId node, ChunkRequest request) {
            return CompletableFuture.failedFuture(
                    new ChunkException(ChunkException.Problem.UNREACHABLE, "node " + node + " is not known here"));
        }
    };

    /** All of them, whether they can be reached or not. */
    Set<NodeId> all();

    /** What a node shares with those that may fail together with it; empty if nobody has said. */
    default String zone(NodeId node) {
        return "";
    }

    /** Those that are spare, or are to hold no chunks; all others are {@link ChunkUse#NORMAL}. */
    default Map<NodeId, ChunkUse> setAside() {
        return Map.of();
    }

    /**
     * Asks a node. Several requests may be under way at once, and overtake one another.
     *
     * @return completes within a time of the implementation's choice; fails with a {@link ChunkException}
     */
    CompletableFuture<Bytes> call(NodeId node, ChunkRequest request);
}
