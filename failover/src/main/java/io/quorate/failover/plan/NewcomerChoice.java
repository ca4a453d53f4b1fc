package io.quorate.failover.plan;

import io.quorate.failover.detector.ShardAssessment;
import io.quorate.failover.plan.ClusterInventory.RegisteredNode;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.topology.plan.ReplacementCandidate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Chooses the nodes that receive replicas in one plan. */
final class NewcomerChoice {
    private final PlanningRound round;
    private final Map<NodeId, RegisteredNode> nodes = new TreeMap<>();
    private final Map<PeerId, Set<ShardId>> replicas = new HashMap<>();

    NewcomerChoice(PlanningRound round) {
        this.round = round;
        round.cluster.nodes().forEach(node -> nodes.put(node.peer().node(), node));
        for (ShardAssessment shard : round.assessments()) {
            shard.replicas().forEach(replica -> shardsOf(replica.member().id()).add(shard.shard()));
        }
        round.memory.running.values().stream()
                .filter(FailoverAction::addsMember)
                .forEach(this::count);
    }

    private Set<ShardId> shardsOf(PeerId peer) {
        return replicas.computeIfAbsent(peer, unseen -> new HashSet<>());
    }

    /** Counts a replica that is on its way, so that the shards of a failed node do not all go to one other. */
    void count(FailoverAction addition) {
        shardsOf(addition.target().orElseThrow().id())
                .add(addition.shard().orElseThrow().id());
    }

    /** Ranks the nodes that are not members, with the eligible ones first. */
    List<RankedNode> rank(ShardConfiguration shard, PeerId leaving) {
        List<String> stayingZones = shard.members().stream()
                .filter(member -> member.role().votes() && !member.id().equals(leaving))
                .map(member -> round.zoneOf(member.id()))
                .toList();
        List<ReplacementCandidate> candidates = nodes.values().stream()
                .filter(node -> !shard.includes(node.peer().node()))
                .map(node -> new ReplacementCandidate(
                        node.peer().node(),
                        node.zone(),
                        round.policy.spares().contains(node.peer().node()),
                        shardsOf(node.peer()).size()))
                .toList();
        List<RankedNode> ranking = new ArrayList<>();
        for (ReplacementCandidate candidate : ReplacementCandidate.rank(candidates, stayingZones)) {
            Optional<String> objection =
                    objection(shard.id(), candidate, candidate.keepsZonesApart(round.zoneOf(leaving), stayingZones));
            ranking.add(new RankedNode(
                    candidate.node(), objection.isEmpty(), objection.orElseGet(() -> describe(candidate))));
        }
        ranking.sort(Comparator.comparing(node -> !node.eligible()));
        return ranking;
    }

    Peer memberOn(NodeId node, Role role) {
        return new Peer(nodes.get(node).peer(), nodes.get(node).address(), role);
    }

    private static String describe(ReplacementCandidate candidate) {
        return (candidate.spare() ? "spare, " : "")
                + (candidate.zone().isEmpty() ? "" : "zone " + candidate.zone() + ", ")
                + candidate.replicas()
                + (candidate.replicas() == 1 ? " replica" : " replicas");
    }

    private Optional<String> objection(ShardId shard, ReplacementCandidate candidate, boolean keepsZonesApart) {
        RegisteredNode node = nodes.get(candidate.node());
        PeerId peer = node.peer();
        if (round.inMaintenance(peer)) {
            return Optional.of("in maintenance");
        }
        if (!round.isHealthy(peer)) {
            return Optional.of(round.answers(peer) ? round.health.stateOf(peer).name() : "does not answer");
        }
        if (round.ledger.isStale(peer, shard)) {
            return Optional.of("its stale replica must be deleted first");
        }
        if (round.memory.failedToJoin(shard, peer)) {
            return Optional.of("recently failed to join this shard");
        }
        if (!candidate.spare() && node.drained()) {
            return Optional.of("drained (chunks none), and not a spare");
        }
        return candidate.spare() || keepsZonesApart
                ? Optional.empty()
                : Optional.of("zone " + candidate.zone() + " would spread the voters less, and it is not a spare");
    }
}
