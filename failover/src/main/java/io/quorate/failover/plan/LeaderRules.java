package io.quorate.failover.plan;

import io.quorate.failover.detector.Assessment;
import io.quorate.failover.detector.Health;
import io.quorate.failover.detector.ReplicaAssessment;
import io.quorate.failover.detector.ShardAssessment;
import io.quorate.failover.plan.FailoverAction.Kind;
import io.quorate.failover.plan.FailoverHold.Cause;
import io.quorate.statemachine.cluster.status.LeaderChoice;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Moves leaders: off nodes that should not lead, into preferred zones, and to nodes that lead less. */
final class LeaderRules {
    /** A replica must have been healthy for this long before it takes over from a healthy leader. */
    private static final Duration STABLE = Duration.ofSeconds(10);

    private static final Duration EVACUATION_PAUSE = Duration.ofSeconds(2);
    private static final Duration OPTIMIZATION_PAUSE = Duration.ofSeconds(30);

    private record Led(ShardAssessment shard, ReplicaAssessment leader) {
        PeerId peer() {
            return leader.member().id();
        }

        /** The metadata shard is nearly idle, and moving it interrupts the planner, so it is left out of the balance. */
        int weight() {
            return shard.shard().equals(ShardId.METADATA) ? 0 : 1;
        }
    }

    private final PlanningRound round;
    private final List<Led> shards = new ArrayList<>();
    private final Map<PeerId, Integer> leads = new HashMap<>();

    LeaderRules(PlanningRound round) {
        this.round = round;
        for (ShardAssessment shard : round.assessments()) {
            shard.leader()
                    .filter(round::answers)
                    .flatMap(shard::replica)
                    .ifPresent(leader -> shards.add(new Led(shard, leader)));
        }
        shards.forEach(led -> leads.merge(led.peer(), led.weight(), Integer::sum));
    }

    /** Moves the leaders that are degraded, failed or in maintenance. */
    void evacuate() {
        for (Led led : shards) {
            Assessment health = led.leader.health();
            if (health.state() == Health.DEGRADED && !round.isOnlySlow(led.leader) || health.state() == Health.FAILED) {
                evacuate(led, round.describe(led.peer(), health));
            } else if (round.inMaintenance(led.peer())) {
                evacuate(led, led.peer().node() + " is in maintenance");
            }
        }
    }

    private void evacuate(Led led, String reason) {
        String subject = FailoverAction.subjectOf(led.shard.shard());
        Health state = led.leader.health().state();
        List<Peer> targets = targets(led, state == Health.FAILED ? round::works : this::isHealthy);
        if (targets.isEmpty()) {
            round.hold(subject, Cause.NO_CANDIDATE, reason + ", but no other voter can lead", ranking(led, targets));
        } else if (state == Health.DEGRADED && round.memory.movedRecently(led.shard.shard(), EVACUATION_PAUSE)) {
            round.hold(subject, Cause.COOLDOWN, reason + ", but the leader was moved recently");
        } else {
            move(led, targets, reason);
        }
    }

    /** Each move improves the zone, or keeps it and lowers the sum of the squared loads, so the moves come to an end. */
    void optimize() {
        if (round.memory.leadersAreMoving()) {
            return;
        }
        for (Led led : shards) {
            ShardId shard = led.shard.shard();
            boolean busy = led.weight() == 0
                    ? !round.memory.running.isEmpty()
                    : round.ledger.open().containsKey(shard);
            if (isHealthy(led.leader) && !busy && !round.memory.movedRecently(shard, OPTIMIZATION_PAUSE)) {
                List<Peer> targets = targets(led, this::isStable);
                targets.stream()
                        .findFirst()
                        .flatMap(best -> gain(led, best.id()))
                        .ifPresent(reason -> move(led, targets, reason));
            }
        }
    }

    private Optional<String> gain(Led led, PeerId target) {
        if (zoneRank(target) < zoneRank(led.peer())) {
            return Optional.of("zone " + round.zoneOf(target) + " is preferred");
        }
        boolean balances =
                round.policy.balanceLeaders() && led.weight() > 0 && zoneRank(target) == zoneRank(led.peer());
        return balances && load(target) + 2 <= load(led.peer())
                ? Optional.of(led.peer().node() + " leads " + load(led.peer()) + " shards, and " + target.node()
                        + " leads " + load(target))
                : Optional.empty();
    }

    private boolean isHealthy(ReplicaAssessment replica) {
        return replica.health().state() == Health.HEALTHY
                && round.answers(replica.member().id());
    }

    private boolean isStable(ReplicaAssessment replica) {
        return isHealthy(replica)
                && round.health.timeIn(replica.health()).compareTo(STABLE) >= 0
                && !round.memory.isOnProbation(replica.member().id());
    }

    private static Stream<ReplicaAssessment> followers(Led led) {
        return led.shard.replicas().stream()
                .filter(replica -> replica.member().role() == Role.VOTER && !replica.equals(led.leader));
    }

    /** The planner's own order decides between the followers that {@link LeaderChoice} finds equal. */
    private List<Peer> targets(Led led, Predicate<ReplicaAssessment> fit) {
        Comparator<PeerId> order = Comparator.comparing(round.memory::isOnProbation)
                .thenComparingInt(this::zoneRank)
                .thenComparingInt(this::load)
                .thenComparing(peer -> peer);
        Stream<ReplicaAssessment> ordered = followers(led)
                .filter(replica -> !round.inMaintenance(replica.member().id()))
                .sorted(Comparator.comparing(replica -> replica.member().id(), order));
        return LeaderChoice.forced(ordered, replica -> LeaderChoice.Contender.of(replica.member(), grade(replica, fit)))
                .stream()
                .map(ReplicaAssessment::member)
                .toList();
    }

    private LeaderChoice.Grade grade(ReplicaAssessment replica, Predicate<ReplicaAssessment> fit) {
        if (!fit.test(replica) || replica.receivesCheckpoint()) {
            return LeaderChoice.Grade.UNFIT;
        }
        return isHealthy(replica) ? LeaderChoice.Grade.FIT : LeaderChoice.Grade.LAST_RESORT;
    }

    private List<RankedNode> ranking(Led led, List<Peer> targets) {
        List<RankedNode> ranking = new ArrayList<>();
        for (Peer target : targets) {
            String zone = round.zoneOf(target.id());
            ranking.add(new RankedNode(
                    target.id().node(),
                    true,
                    (zone.isEmpty() ? "" : "zone " + zone + ", ") + "leads " + load(target.id())));
        }
        followers(led)
                .filter(replica -> !targets.contains(replica.member()))
                .forEach(replica ->
                        ranking.add(new RankedNode(replica.member().id().node(), false, objection(replica))));
        return ranking;
    }

    private String objection(ReplicaAssessment replica) {
        if (round.inMaintenance(replica.member().id())) {
            return "in maintenance";
        }
        return replica.health().state() == Health.HEALTHY
                ? "not healthy for long enough"
                : replica.health().state().name();
    }

    private void move(Led led, List<Peer> targets, String reason) {
        Peer target = targets.get(0);
        if (round.propose(new FailoverAction(
                Kind.MOVE_LEADER,
                led.peer(),
                Optional.of(ShardConfiguration.of(led.shard)),
                Optional.of(target),
                reason,
                ranking(led, targets)))) {
            leads.merge(led.peer(), -led.weight(), Integer::sum);
            leads.merge(target.id(), led.weight(), Integer::sum);
        }
    }

    private int zoneRank(PeerId peer) {
        return round.policy.rankOf(round.zoneOf(peer));
    }

    private int load(PeerId peer) {
        return leads.getOrDefault(peer, 0);
    }
}
