package io.quorate.statemachine.cluster.rpc;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.statemachine.authority.GenerationFloor;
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
    /** The field of a node's status with the generation of the metadata from which its facts come. */
    public static final String ERA = "metadataGeneration";

    /** The field of a node's status that maps shards to the lowest generations that may serve them. */
    public static final String FLOORS = "lowestGenerations";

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
    JsonNode note(JsonNode status) {
        status.path(FLOORS)
                .properties()
                .forEach(
                        floor -> floors.merge(floor.getKey(), floorOf(status, floor.getValue()), GenerationFloor::max));
        for (JsonNode replica : status.path("shards")) {
            floors.merge(
                    replica.path("shard").asText(), floorOf(status, replica.path("generation")), GenerationFloor::max);
        }
        return status;
    }

    /** Returns a node's replica of a shard, unless it is known to be superseded. */
    Optional<JsonNode> replica(JsonNode status, ShardId shard) {
        GenerationFloor floor = floors.getOrDefault(shard.value(), GenerationFloor.NONE);
        return ClusterCalls.replica(status, shard)
                .filter(replica -> !replica.path(SUPERSEDED).asBoolean()
                        && floor.admits(floorOf(status, replica.path("generation"))));
    }

    private static GenerationFloor floorOf(JsonNode status, JsonNode generation) {
        return new GenerationFloor(new Generation(status.path(ERA).asLong(1)), new Generation(generation.asLong(1)));
    }
}
