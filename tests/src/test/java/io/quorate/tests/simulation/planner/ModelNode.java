package io.quorate.tests.simulation.planner;

import io.quorate.failover.detector.HealthDetector;
import io.quorate.failover.detector.HealthReport;
import io.quorate.failover.detector.HealthSettings;
import io.quorate.failover.detector.LocalSample;
import io.quorate.failover.detector.PollResult;
import io.quorate.failover.detector.ProbeResult;
import io.quorate.failover.detector.ReplicaVitals;
import io.quorate.failover.plan.FailoverAction;
import io.quorate.failover.plan.FailoverHold;
import io.quorate.failover.plan.FailoverPlanner;
import io.quorate.failover.plan.PlannerInput;
import io.quorate.failover.plan.RebalanceOrder;
import io.quorate.tests.simulation.RuleViolation;
import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.PeerId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** A process with the real detector and planner, both of which a restart replaces. */
final class ModelNode {
    private static final HealthSettings SETTINGS = new HealthSettings(
            Duration.ofMillis(2 * ModelCluster.TICK_MILLIS),
            Duration.ofSeconds(2),
            Duration.ofSeconds(2),
            Duration.ofSeconds(5),
            Duration.ofMillis(10),
            Duration.ofSeconds(20));

    enum Disk {
        FAST,
        SLOW,
        SLOW_WHILE_LEADING,
        HUNG
    }

    final PeerId peer;
    final String address;
    /** The nodes to which it cannot connect. */
    final Set<ModelNode> blocked = new HashSet<>();

    final List<ModelAction> actions = new ArrayList<>();

    String zone = "";
    Disk disk = Disk.FAST;
    boolean up;
    boolean paused;
    boolean shortOfCpu;
    boolean drained;
    boolean refusesReplicas;
    long clockOffset;
    FailoverPlanner planner;
    List<FailoverHold> holds = List.of();

    private final ModelCluster cluster;
    private HealthDetector detector;
    private Optional<PollResult> answer = Optional.empty();
    private boolean probing;
    /** Its copy of the metadata, on which it goes on planning for a while after it is deposed. */
    private Optional<PlannerInput> metadata = Optional.empty();

    private int leadingTicks;

    ModelNode(ModelCluster cluster, String name) {
        this.cluster = cluster;
        this.peer = new PeerId(new NodeId(name), new Incarnation(1));
        this.address = name + ":7001";
        start();
    }

    void start() {
        if (!up) {
            up = true;
            detector = new HealthDetector(peer, SETTINGS, 1 + 1000 * cluster.simulator.now(), clock());
            planner = new FailoverPlanner();
        }
    }

    void kill() {
        up = false;
        probing = false;
        leadingTicks = 0;
        answer = Optional.empty();
        actions.clear();
    }

    private long clock() {
        return cluster.simulator.now() + clockOffset;
    }

    boolean runs() {
        return up && !paused;
    }

    boolean writes() {
        return runs() && disk != Disk.HUNG;
    }

    boolean reaches(ModelNode other) {
        return runs() && other.runs() && (other == this || !blocked.contains(other));
    }

    boolean isLinkedTo(ModelNode other) {
        return reaches(other) && other.reaches(this);
    }

    void tick(Map<PeerId, String> addresses) {
        HealthReport report = observe(addresses);
        ModelShard meta = cluster.meta();
        if (meta.members.containsKey(this) && isLinkedTo(meta.leader)) {
            metadata =
                    Optional.of(new PlannerInput(cluster.policy, cluster.ledger, cluster.inventory(), report, false));
        }
        leadingTicks = meta.leader == this && meta.canLead(this) ? 6 : Math.max(0, leadingTicks - 1);
        if (leadingTicks > 0) {
            PlannerInput known = metadata.orElseThrow();
            plan(new PlannerInput(known.policy(), known.ledger(), known.cluster(), report, shortOfCpu));
        } else {
            metadata.ifPresent(known -> planner.follow(known.policy(), report.nowMillis()));
            List.copyOf(actions).forEach(ModelAction::interrupt);
        }
        List.copyOf(actions).forEach(ModelAction::tick);
    }

    private HealthReport observe(Map<PeerId, String> addresses) {
        List<ReplicaVitals> replicas = cluster.shards.stream()
                .map(shard -> shard.replicas.get(this))
                .filter(Objects::nonNull)
                .toList();
        detector.sampled(new LocalSample(addresses, replicas, Set.of()), clock());
        HealthDetector.Step step = detector.tick(clock());
        answer = Optional.of(step.answer());
        for (HealthDetector.Poll poll : step.polls()) {
            ModelNode other = cluster.node(poll.peer());
            if (reaches(other)) {
                other.detector.calledBy(peer, other.clock());
            }
            detector.polled(
                    other.peer,
                    other.answer.filter(given -> reaches(other)).orElse(PollResult.Missed.SILENCE),
                    clock());
        }
        probing |= step.probesDisk();
        if (probing && disk != Disk.HUNG) {
            probing = false;
            boolean slow = disk == Disk.SLOW || disk == Disk.SLOW_WHILE_LEADING && cluster.leads(this) > 0;
            detector.probed(new ProbeResult(slow ? 100_000 : 1_000, "", false));
        }
        return step.report();
    }

    private void plan(PlannerInput input) {
        FailoverPlanner.Orders orders = planner.step(input);
        holds = orders.holds();
        for (FailoverAction action : orders.start()) {
            RuleViolation.check(
                    actions.stream().noneMatch(other -> other.action.subject().equals(action.subject())),
                    PlannerRule.ONE_CHANGE_AT_A_TIME,
                    action::summary);
            cluster.simulator.trace(() -> this + " starts " + action.summary() + ", because " + action.reason());
            cluster.started.add(action);
            actions.add(new ModelAction(cluster, this, input, action));
        }
        List.copyOf(actions).stream()
                .filter(running -> orders.stop().contains(running.action))
                .forEach(ModelAction::interrupt);
    }

    @Override
    public String toString() {
        return peer.node().value();
    }

    void rebalance(RebalanceOrder order) {
        planner.rebalance(order, metadata.orElseThrow().health().nowMillis());
    }
}
