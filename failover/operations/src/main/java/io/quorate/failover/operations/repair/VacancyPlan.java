package io.quorate.failover.operations.repair;

import io.quorate.statemachine.cluster.metadata.DeclaredVoters.Vacancy;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.status.Census;
import io.quorate.statemachine.cluster.verdict.ShardCondition;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.topology.plan.ReplacementCandidate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * How a shard that lacks a voter gets one. Pure.
 *
 * @param successor the node that was meant to take the place, if the metadata names one
 * @param target empty if there is an obstacle
 */
record VacancyPlan(Optional<NodeId> successor, Optional<Peer> target, Optional<String> obstacle) {
    /**
     * Chooses the intended successor unless it is lost or drained, and otherwise the node with room that keeps the zones apart best.
     *
     * @param lackOfRoom returns why a node's disk cannot take the replica
     */
    static VacancyPlan of(
            ShardCondition shard,
            Census census,
            ClusterRepair.Targets targets,
            Function<Peer, Optional<String>> lackOfRoom) {
        List<Peer> members =
                shard.members().stream().map(ShardCondition.Member::peer).toList();
        List<NodeId> voters = members.stream()
                .filter(peer -> peer.role().votes())
                .map(peer -> peer.id().node())
                .toList();
        Optional<Vacancy> vacancy = shard.listed().stream()
                .flatMap(record -> record.declared().vacancies().stream())
                .filter(place -> !voters.contains(place.successor()))
                .findFirst();
        Optional<NodeId> successor = vacancy.map(Vacancy::successor);
        Role role = vacancy.map(Vacancy::role).orElse(Role.VOTER);
        List<NodeRecord> nodes = census.registered().orElse(List.of());
        Optional<NodeRecord> intended = nodes.stream()
                .filter(node -> successor.equals(Optional.of(node.node()))
                        && !targets.lost().contains(node.node()))
                .findFirst();
        if (intended.isPresent() && !serves(intended.get(), census)) {
            NodeId node = intended.get().node();
            return new VacancyPlan(
                    successor,
                    Optional.empty(),
                    Optional.of("node " + node
                            + ", which was to take the place, does not serve; start it, or give the place to another with"
                            + " 'quorate peers add " + shard.name() + " HOST:PORT'"));
        }
        Optional<NodeRecord> chosen = intended.filter(node -> targets.takes(node) || isAmong(members, node));
        if (chosen.isPresent()) {
            return new VacancyPlan(successor, Optional.of(chosen.get().as(role)), Optional.empty());
        }
        List<String> objections = new ArrayList<>();
        for (NodeRecord node : ranked(members, voters, census, targets)) {
            Optional<String> objection = lackOfRoom.apply(node.as(role));
            if (objection.isEmpty()) {
                return new VacancyPlan(successor, Optional.of(node.as(role)), Optional.empty());
            }
            objections.add(objection.get());
        }
        String cause = objections.isEmpty() ? "" : " (" + String.join("; ", objections) + ")";
        return new VacancyPlan(
                successor,
                Optional.empty(),
                Optional.of("no node is free to take the place" + cause + "; add one with 'quorate nodes add'"));
    }

    private static List<NodeRecord> ranked(
            List<Peer> members, List<NodeId> voters, Census census, ClusterRepair.Targets targets) {
        List<NodeRecord> nodes = census.registered().orElse(List.of());
        Map<NodeId, NodeRecord> free = nodes.stream()
                .filter(node -> serves(node, census) && targets.takes(node) && !isAmong(members, node))
                .collect(Collectors.toMap(NodeRecord::node, node -> node));
        List<ReplacementCandidate> candidates = free.values().stream()
                .map(node -> new ReplacementCandidate(
                        node.node(), node.zone(), targets.spares().contains(node.node()), load(node, census)))
                .toList();
        List<String> zones = nodes.stream()
                .filter(node -> voters.contains(node.node()))
                .map(NodeRecord::zone)
                .toList();
        return ReplacementCandidate.rank(candidates, zones).stream()
                .map(candidate -> free.get(candidate.node()))
                .toList();
    }

    private static boolean isAmong(List<Peer> members, NodeRecord node) {
        return members.stream().anyMatch(peer -> peer.id().node().equals(node.node()));
    }

    private static boolean serves(NodeRecord node, Census census) {
        return census.nodes().stream()
                .anyMatch(status -> status.peer().equals(node.peer())
                        && status.outOfService().isEmpty());
    }

    private static int load(NodeRecord node, Census census) {
        return census.nodes().stream()
                .filter(status -> status.peer().equals(node.peer()))
                .mapToInt(status -> status.shards().size())
                .sum();
    }
}
