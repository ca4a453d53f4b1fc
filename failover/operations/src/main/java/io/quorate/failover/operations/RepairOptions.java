package io.quorate.failover.operations;

import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import java.util.Objects;
import java.util.Optional;

/**
 * What to repair.
 *
 * @param shard empty for all shards, and for wiped nodes
 * @param node empty for all nodes
 * @param scrub whether the nodes first read all checkpoints, closed log segments and chunks
 */
public record RepairOptions(Optional<ShardId> shard, Optional<NodeId> node, boolean scrub) {
    /** The {@code kind} of its operations. */
    public static final String KIND = "repair";

    /** Everything that is known to need a repair. */
    public static final RepairOptions ALL = new RepairOptions(Optional.empty(), Optional.empty(), false);

    public RepairOptions {
        Objects.requireNonNull(shard, "shard");
        Objects.requireNonNull(node, "node");
    }
}
