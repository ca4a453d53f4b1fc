package io.quorate.statemachine.node;

import io.quorate.topology.NodeId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import java.util.List;

/**
 * What one call of {@link NodeEvacuation} did, or would do.
 *
 * @param moves the replicas that were moved
 * @param chunkShards the shards whose striped files had chunks on the node
 * @param chunkBytes how many bytes of chunks were written
 * @param problems what was left undone, and why
 * @param removed whether the node is no longer part of the cluster
 */
public record EvacuationReport(
        List<Move> moves, List<ShardId> chunkShards, long chunkBytes, List<String> problems, boolean removed) {
    /** The node that takes over a replica, in the same role. */
    public record Move(ShardId shard, Role role, NodeId target, String address) {}

    /** Copies the lists. */
    public EvacuationReport {
        moves = List.copyOf(moves);
        chunkShards = List.copyOf(chunkShards);
        problems = List.copyOf(problems);
    }

    /** Returns true if nothing was left undone. */
    public boolean isComplete() {
        return problems.isEmpty();
    }
}
