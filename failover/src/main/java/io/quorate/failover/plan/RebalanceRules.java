package io.quorate.failover.plan;

import io.quorate.failover.detector.Health;
import io.quorate.failover.detector.ShardAssessment;
import io.quorate.failover.plan.ClusterInventory.ActiveShard;
import io.quorate.failover.plan.ClusterInventory.RegisteredNode;
import io.quorate.failover.plan.FailoverAction.Purpose;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Begins moves of healthy voters, one at a time and after all repairs. A move is a replacement with a purpose of its own, so {@link MemberRules}
 * resumes or withdraws it, and a planner of an earlier release can read the ledger. The metadata shard stays where clients look for it.
 */
final class RebalanceRules {

    // A planner of release 0.3 recognizes a move by these beginnings of its reason.
    private static final String REASON = "a rebalance";
    private static final String REQUESTED = REASON + " was requested";

    private final PlanningRound round;
    private final RebalanceOrder order;
    private final Map<ShardId, ActiveShard> shards = new TreeMap<>();
    private final List<String> obstacles = new ArrayList<>();

    RebalanceRules(PlanningRound round, RebalanceOrder order) {
        this.round = round;
        this.order = order;
        round.cluster.shards().forEach(shard -> shards.put(shard.id(), shard));
        shards.remove(ShardId.METADATA);
    }

    /** Returns why a move whose old voter is still a member should be withdrawn. */
    static Optional<String> objection(PlanningRound round, FailoverAction move) {
        PeerId target = move.target().orElseThrow().id();
        if (round.policy.paused() || round.inMaintenance(move.peer()) || round.inMaintenance(target)) {
            return Optional.of("maintenance has begun");
        }
        if (round.cluster.nodes().stream().noneMatch(node -> node.peer().equals(target) && !node.drained())) {
            return Optional.of(target.node() + " was drained or removed");
        }
        return move.purpose() == Purpose.REQUESTED_REBALANCE || round.policy.enabled() && round.policy.rebalance()
                ? Optional.empty()
                : Optional.of("continual rebalancing was disabled");
    }

    void plan() {
        boolean calm = round.cluster.nodes().stream().allMatch(node -> round.isHealthy(node.peer()) || isExempt(node));
        boolean allowed = order.byOperator()
                ? !round.policy.paused()
                : round.policy.isActive() && round.policy.rebalance() && calm;
        boolean copying = Stream.concat(round.result().actions().stream(), round.memory.running.values().stream())
                .anyMatch(FailoverAction::addsMember);
        if (allowed && !copying && round.ledger.open().isEmpty()) {
            spread().next().ifPresent(this::propose);
        }
    }

    private void propose(ReplicaMove move) {
        ShardConfiguration shard = recorded(shards.get(move.shard()));
        Peer leaving = shard.members().stream()
                .filter(member -> member.id().node().equals(move.from()))
                .findFirst()
                .orElseThrow();
        round.propose(new FailoverAction(
                FailoverAction.Kind.REPLACE,
                leaving.id(),
                Optional.of(shard),
                Optional.of(new NewcomerChoice(round).memberOn(move.to(), Role.VOTER)),
                (order.byOperator() ? REQUESTED : REASON + " is due") + ", and " + move.from() + " holds more than "
                        + move.to(),
                List.of(),
                order.byOperator() ? Purpose.REQUESTED_REBALANCE : Purpose.CONTINUAL_REBALANCE));
    }

    /** Returns what computes the forecast, which may take long and needs nothing more of the planner. */
    Supplier<RebalanceForecast> forecast() {
        ReplicaSpread spread = spread();
        return () -> {
            List<ReplicaMove> moves = spread.all();
            spread.shortOfRoom()
                    .forEach(node -> obstacles.add("node " + node + " has no room for its share [DISK_FULL]"));
            return new RebalanceForecast(moves, List.copyOf(obstacles));
        };
    }

    private ReplicaSpread spread() {
        return new ReplicaSpread(
                round.cluster.nodes().stream().map(this::describe).toList(),
                shards.values().stream().map(this::describe).toList());
    }

    /** A node with only witnesses or observers was chosen for that, and may be small or far away. */
    private boolean isExempt(RegisteredNode node) {
        List<Role> roles = shards.values().stream()
                .flatMap(shard -> shard.recorded().stream())
                .filter(member -> member.id().equals(node.peer()))
                .map(Peer::role)
                .toList();
        return node.drained()
                || round.inMaintenance(node.peer())
                || round.policy.spares().contains(node.peer().node())
                || !roles.isEmpty() && !roles.contains(Role.VOTER);
    }

    private ReplicaSpread.Node describe(RegisteredNode node) {
        PeerId peer = node.peer();
        Optional<RebalanceOrder.Space> space = Optional.ofNullable(order.space().get(peer))
                .filter(reported -> round.health.stateOf(peer) != Health.FAILED);
        boolean exempt = isExempt(node);
        if (!exempt && space.isEmpty()) {
            obstacles.add("node " + peer.node() + " has failed or does not answer");
        } else if (!exempt && round.isHealthy(peer) && round.ledger.stale().containsKey(peer)) {
            obstacles.add("node " + peer.node() + " has yet to delete its former replicas of "
                    + round.ledger.stale().get(peer));
        }
        return new ReplicaSpread.Node(
                peer.node(),
                node.zone(),
                !exempt && space.isPresent(),
                space.map(RebalanceOrder.Space::spareBytes).orElse(0L));
    }

    private ReplicaSpread.Shard describe(ActiveShard shard) {
        Map<NodeId, Role> members = new HashMap<>();
        shard.recorded().forEach(member -> members.put(member.id().node(), member.role()));
        Optional<FailoverAction> open =
                Optional.ofNullable(round.ledger.open().get(shard.id())).map(FailoverDecision::action);
        open.ifPresent(action -> {
            members.remove(action.peer().node());
            action.target().ifPresent(target -> members.put(target.id().node(), target.role()));
            obstacles.add(action.summary() + " is unfinished");
        });
        // The report of a shard that has just changed is out of date, and the round lets no action begin on it.
        boolean changing = open.isPresent() || round.memory.awaitsReport(FailoverAction.subjectOf(shard.id()));
        Optional<String> obstacle = changing ? Optional.empty() : obstacleOf(shard);
        obstacle.ifPresent(why -> obstacles.add("shard " + shard.id() + " cannot move: " + why));
        Set<NodeId> barred = round.cluster.nodes().stream()
                .map(RegisteredNode::peer)
                .filter(peer -> round.ledger.isStale(peer, shard.id()) || isBarred(shard.id(), peer))
                .map(PeerId::node)
                .collect(Collectors.toSet());
        boolean rests = !order.byOperator() && round.memory.rebalancedRecently(shard.id());
        return new ReplicaSpread.Shard(
                shard.id(), order.sizeOf(shard.id()), members, obstacle.isEmpty() && !rests, barred);
    }

    /** A repeated command tries a failed target again, because its operator may have removed the cause. */
    private boolean isBarred(ShardId shard, PeerId peer) {
        return order.byOperator()
                ? order.barred().contains(new RebalanceOrder.Place(shard, peer.node()))
                : round.memory.failedToJoin(shard, peer);
    }

    /** Has the addresses of the report, as the other rules do. */
    private ShardConfiguration recorded(ActiveShard shard) {
        return round.assessment(shard)
                .map(ShardConfiguration::of)
                .filter(seen -> roles(seen.members()).equals(roles(shard.recorded())))
                .orElseGet(() -> new ShardConfiguration(shard.id(), shard.generation(), shard.recorded()));
    }

    private static Map<PeerId, Role> roles(List<Peer> members) {
        return members.stream().collect(Collectors.toMap(Peer::id, Peer::role));
    }

    private Optional<String> obstacleOf(ActiveShard shard) {
        Optional<ShardAssessment> seen = round.assessment(shard)
                .filter(report -> shard.multiMaster() || report.leader().isPresent());
        if (seen.isEmpty()) {
            return Optional.of("it has no leader, or no node has reported it");
        }
        if (!roles(ShardConfiguration.of(seen.get()).members()).equals(roles(shard.recorded()))) {
            return Optional.of("a change of its members is unfinished; repeat that command");
        }
        return seen.get().replicas().stream()
                .filter(replica -> replica.member().role().votes() && !round.works(replica))
                .map(replica -> "its replica on " + replica.member().id().node() + " does not work")
                .findFirst();
    }
}
