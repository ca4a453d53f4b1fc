package io.quorate.cli.command.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.statemachine.cluster.admin.ShardCondition;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import java.util.List;
import java.util.Optional;

/** Finds the names that two sides serve, also where the nodes cannot reach each other or are too old to notice. Pure. */
final class RivalReplicas {

    private RivalReplicas() {}

    /**
     * Compares the replicas that take writes under one name with each other and with the metadata.
     *
     * @param recorded the shard's descriptor in the metadata, or a missing node
     */
    static Optional<String> among(String shard, List<JsonNode> replicas, JsonNode recorded) {
        List<JsonNode> writable =
                replicas.stream().filter(ClusterCalls::knowsMembers).toList();
        for (JsonNode one : writable) {
            for (JsonNode other : writable) {
                if (generationOf(one) != generationOf(other) || one != other && !names(one, other)) {
                    return Optional.of(shard + " is served by two sides, " + describe(one) + " and " + describe(other)
                            + "; let these nodes reach each other, or stop the outdated one");
                }
            }
        }
        return writable.stream()
                .filter(replica -> recorded.has("generation") && generationOf(replica) != generationOf(recorded))
                .findFirst()
                .map(replica -> shard + " is served by " + describe(replica) + ", but the metadata has generation "
                        + generationOf(recorded));
    }

    private static boolean names(JsonNode replica, JsonNode other) {
        return replica.path("peers")
                .findValuesAsText("id")
                .contains(other.path("self").asText());
    }

    private static long generationOf(JsonNode json) {
        return json.path("generation").asLong();
    }

    private static String describe(JsonNode replica) {
        return ShardCondition.nodeOf(replica.path("self").asText()) + " (generation " + generationOf(replica) + ")";
    }
}
