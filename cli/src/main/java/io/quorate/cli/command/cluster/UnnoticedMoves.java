package io.quorate.cli.command.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.statemachine.cluster.admin.ShardCondition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Finds the nodes that answer at one address while other nodes look for them at another. Pure. */
final class UnnoticedMoves {
    private UnnoticedMoves() {}

    /** Describes them in one problem, given the statuses of a cluster's nodes; empty if there are none. */
    static Optional<String> in(List<JsonNode> nodes) {
        Map<String, Set<String>> answersAt = new HashMap<>();
        nodes.forEach(node -> answersAt
                .computeIfAbsent(node.path("peer").asText(), peer -> new TreeSet<>())
                .add(node.path("address").asText()));
        Set<String> moves = new TreeSet<>();
        for (JsonNode node : nodes) {
            for (JsonNode replica : node.path("shards")) {
                for (JsonNode peer : replica.path("peers")) {
                    String id = peer.path("id").asText();
                    String sought = peer.path("address").asText();
                    if (answersAt.containsKey(id) && !answersAt.get(id).contains(sought)) {
                        moves.add(ShardCondition.nodeOf(id) + " has moved from " + sought + " to "
                                + String.join(" and ", answersAt.get(id)));
                    }
                }
            }
        }
        return moves.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        String.join(", ", moves)
                                + ", and not all nodes know it (if that lasts, list the new addresses in 'seeds', and upgrade older nodes)");
    }
}
