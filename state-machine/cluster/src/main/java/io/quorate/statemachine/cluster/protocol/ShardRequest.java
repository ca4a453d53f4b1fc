package io.quorate.statemachine.cluster.protocol;

import io.quorate.topology.ShardId;

/** A request for a replica of one shard, usually its leader. */
public interface ShardRequest {
    ShardId shard();
}
