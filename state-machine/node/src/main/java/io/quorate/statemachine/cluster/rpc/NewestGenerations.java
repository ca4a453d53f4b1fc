package io.quorate.statemachine.cluster.rpc;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.statemachine.authority.GenerationFloor;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.topology.Generation;
import io.quorate.topology.ShardId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Remembers the newest generation of each shard that any node's status has named, so that no call goes to an older one. Thread-safe. */
public final class NewestGenerations {

    /** The field of a node's status that lists its stale replicas and rival nodes, in words. */
    public static final String PROBLEMS = "stale";

    /** The field of a replica's status that is true if its node does not let it serve. */
    public static final String SUPERSEDED = "superseded";

    private final Map<String, GenerationFloor> floors = new ConcurrentHashMap<>();

    /** Returns the stale replicas that these nodes report themselves. */
    public static List<String> problemsIn(Collection<JsonNode> nodes) {
        List<String> problems = new ArrayList<>();
        nodes.forEach(node -> node.path(PROBLEMS).forEach(problem -> problems.add(problem.asText())));
        return problems;
    }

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
