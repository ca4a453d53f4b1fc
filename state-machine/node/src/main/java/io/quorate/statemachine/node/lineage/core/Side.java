package io.quorate.statemachine.node.lineage.core;

import io.quorate.topology.ClusterId;
import io.quorate.topology.ShardId;

/** A shard name in one cluster. It stays the same when the shard is moved, recovered, removed or created again. */
public record Side(ClusterId cluster, ShardId shard) {
    @Override
    public String toString() {
        return "shard " + shard + " of cluster " + cluster;
    }
}
