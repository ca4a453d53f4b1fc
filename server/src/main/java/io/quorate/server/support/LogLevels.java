package io.quorate.server.support;

import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The log levels of running nodes.
 *
 * @param levels by the names of the nodes that answered
 */
public record LogLevels(Map<String, LogLevel> levels, List<NodeGap> gaps) {
    /**
     * Asks nodes for their level, after setting it if one is given. A level lasts until its node restarts.
     *
     * @param only the nodes to ask; empty for all
     * @throws AdminException {@code UNKNOWN_NODE}, before any change, if one of those cannot be found
     */
    public static LogLevels of(ClusterAdmin admin, Set<NodeId> only, Optional<LogLevel> wanted) {
        NodeRound round = new NodeRound(admin);
        Set<String> found = new TreeSet<>();
        round.nodes().values().forEach(node -> found.add(node.node().value()));
        round.gaps().forEach(gap -> found.add(gap.node()));
        Set<String> chosen =
                only.isEmpty() ? found : only.stream().map(NodeId::value).collect(Collectors.toSet());
        for (String name : chosen) {
            if (!found.contains(name)) {
                throw new AdminException(
                        AdminError.UNKNOWN_NODE, "there is no node '" + name + "', only " + String.join(", ", found));
            }
        }
        Map<String, LogLevel> levels = new TreeMap<>();
        round.nodes().forEach((address, node) -> {
            if (chosen.contains(node.node().value())) {
                round.ask(address, SupportOps.LOG_LEVEL, new SupportOps.WantedLevel(wanted))
                        .ifPresent(current -> levels.put(node.node().value(), current.level()));
            }
        });
        return new LogLevels(
                levels,
                round.gaps().stream().filter(gap -> chosen.contains(gap.node())).toList());
    }
}
