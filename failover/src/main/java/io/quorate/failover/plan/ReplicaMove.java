package io.quorate.failover.plan;

import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;

/**
 * A voter of a shard that goes to another node.
 *
 * @param sizeBytes the size of the shard's newest checkpoint
 */
public record ReplicaMove(ShardId shard, NodeId from, NodeId to, long sizeBytes) {}
