package io.quorate.statemachine.cluster.rpc;

import io.quorate.statemachine.client.authority.GenerationFloor;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.topology.Generation;
import io.quorate.topology.ShardId;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Remembers the newest generation of each shard that any node's status has named, so that no call goes to an older one. Thread-safe. */
public final class NewestGenerations {

    private final Map<String, GenerationFloor> floors = new ConcurrentHashMap<>();

    /** Takes note of a node's status, and returns it. */
    NodeStatus note(NodeStatus status) {
        status.lowestGenerations()
                .forEach((shard, floor) -> floors.merge(shard, floorOf(status, floor), GenerationFloor::max));
        for (ReplicaStatus replica : status.shards()) {
            floors.merge(replica.shard().value(), floorOf(status, replica.generation()), GenerationFloor::max);
        }
        return status;
    }

    /** Returns a node's replica of a shard, unless it is known to be superseded. */
    Optional<ReplicaStatus> replica(NodeStatus status, ShardId shard) {
        GenerationFloor floor = floors.getOrDefault(shard.value(), GenerationFloor.NONE);
        return status.replica(shard)
                .filter(replica -> !replica.superseded() && floor.admits(floorOf(status, replica.generation())));
    }

    private static GenerationFloor floorOf(NodeStatus status, Generation generation) {
        return new GenerationFloor(status.metadataGeneration().orElse(Generation.FIRST), generation);
    }
}
