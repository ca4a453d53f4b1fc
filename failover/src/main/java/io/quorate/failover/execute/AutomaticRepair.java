package io.quorate.failover.execute;

import io.quorate.failover.detector.HealthCause;
import io.quorate.failover.operations.repair.ClusterRepair;
import io.quorate.failover.plan.ClusterInventory;
import io.quorate.failover.plan.FailoverAction;
import io.quorate.failover.plan.FailoverDecision;
import io.quorate.failover.plan.FailoverStatus;
import io.quorate.failover.plan.PlannerInput;
import io.quorate.failover.plan.ShardConfiguration;
import io.quorate.failover.procedure.calls.PolicyCalls;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.retry.Backoff;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts repairs while failover is active. Each node starts those of its own replicas, and the metadata leader those of wiped nodes and of
 * interrupted changes. A cluster without such a problem makes no call for this. Thread-safe.
 */
final class AutomaticRepair {
    private static final Logger log = LoggerFactory.getLogger(AutomaticRepair.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration INTERVAL = Duration.ofSeconds(5);
    private static final Backoff PAUSES = Backoff.inNanos(INTERVAL, Duration.ofMinutes(2));

    private final ModuleContext node;
    private Optional<Thread> worker = Optional.empty();
    private boolean closed;

    /** The shards that lacked a member at the last check. A change that is still running has usually ended by the next one. */
    private Set<ShardId> suspected = Set.of();

    private volatile long dueNanos = System.nanoTime();
    private volatile long pauseNanos;
    private volatile boolean isRetry;

    AutomaticRepair(ModuleContext node) {
        this.node = node;
    }

    /** @param led the planner's input, if this node leads the metadata */
    synchronized void tick(Optional<PlannerInput> led, Map<ShardId, Integer> declaredVoters) {
        if (closed
                || System.nanoTime() - dueNanos < 0
                || worker.filter(Thread::isAlive).isPresent()) {
            return;
        }
        dueNanos = System.nanoTime() + INTERVAL.toNanos();
        boolean wiped = led.filter(AutomaticRepair::mayHaveWipedNode).isPresent();
        Set<ShardId> unfinished = new HashSet<>(suspected);
        suspected = led.filter(input -> input.policy().isActive())
                .map(input -> UnfinishedChanges.in(input, declaredVoters))
                .orElse(Set.of());
        unfinished.retainAll(suspected);
        ClusterRepair.Targets targets = led.map(UnfinishedChanges::targets).orElse(ClusterRepair.Targets.ANY);
        if (wiped || !unfinished.isEmpty() || !node.shards().damaged().reasons().isEmpty()) {
            worker = Optional.of(
                    node.threads().task("failover repair", Stop.INTERRUPT, () -> run(wiped, unfinished, targets)));
            worker.get().start();
        }
    }

    /** Once its refill has begun, a wiped node is registered, but shards still list its earlier incarnation. */
    private static boolean mayHaveWipedNode(PlannerInput input) {
        Set<PeerId> registered = input.cluster().nodes().stream()
                .map(ClusterInventory.RegisteredNode::peer)
                .collect(Collectors.toSet());
        return input.policy().isActive()
                && (input.health().nodes().stream()
                                .anyMatch(seen -> seen.health().cause() == HealthCause.NOT_SERVING)
                        || input.cluster().shards().stream()
                                .flatMap(shard -> shard.recorded().stream())
                                .anyMatch(peer -> !registered.contains(peer.id())));
    }

    private void run(boolean wiped, Set<ShardId> unfinished, ClusterRepair.Targets targets) {
        boolean failed = false;
        try (ClusterAdmin admin = NodeModules.admin(node, TIMEOUT, log::debug)) {
            ClusterCalls calls = NodeModules.calls(admin);
            calls.sendAs(node.self());
            calls.addContacts(node.shards().addresses().addresses());
            if (!status(calls).policy().isActive()) {
                return;
            }
            ClusterRepair repair = new ClusterRepair(admin, log::debug, targets);
            for (ClusterRepair.Task task : repair.plan(found -> switch (found.kind()) {
                case WIPED -> wiped;
                case DAMAGED -> found.node().equals(node.self().node());
                default -> found.shard().filter(unfinished::contains).isPresent();
            })) {
                if (allows(status(calls), task)) {
                    Instant began = Instant.now();
                    ClusterRepair.Result result = repair.run(task);
                    failed |= !result.repaired();
                    log.warn("[{}] automatic repair of {}: {}", node.self().node(), task.subject(), result.detail());
                    if (result.repaired() || !isRetry && task.obstacle().isEmpty()) {
                        addToHistory(calls, result, began);
                    }
                }
            }
        } catch (AdminException e) {
            failed = true;
            log.info("[{}] no automatic repair is possible now: {}", node.self().node(), e.getMessage());
        } finally {
            isRetry = failed;
            pauseNanos = PAUSES.after(failed ? pauseNanos : 0);
            dueNanos = System.nanoTime() + pauseNanos;
        }
    }

    /** The stored history has only the kinds of action of the planner. Of repeated failures, the caller records only the first. */
    private void addToHistory(ClusterCalls calls, ClusterRepair.Result result, Instant began) {
        ClusterRepair.Task task = result.task();
        Optional<Peer> refilled = calls.nodes(calls.deadline()).stream()
                .filter(known -> known.node().equals(task.node()))
                .map(known -> known.as(Role.VOTER))
                .findFirst();
        if (refilled.isEmpty()) {
            return;
        }
        FailoverAction action = new FailoverAction(
                switch (task.kind()) {
                    case VACANT -> FailoverAction.Kind.FILL_VACANCY;
                    case LEAVING -> FailoverAction.Kind.DELETE_REPLICA;
                    default -> FailoverAction.Kind.REPLACE;
                },
                refilled.get().id(),
                task.shard()
                        .map(calls::find)
                        .map(shard -> new ShardConfiguration(shard.shard(), shard.generation(), shard.peers())),
                refilled.filter(target -> task.kind() != ClusterRepair.Kind.LEAVING),
                task.reason(),
                List.of());
        FailoverDecision decision = FailoverDecision.begin(action, node.self().node(), began)
                .end(
                        result.repaired() ? FailoverDecision.Outcome.DONE : FailoverDecision.Outcome.FAILED,
                        result.detail(),
                        Instant.now());
        calls.onMetadata(FailoverModule.RECORD, FailoverJson.writeDecision(decision));
    }

    private static FailoverStatus status(ClusterCalls calls) {
        return calls.onMetadata(FailoverModule.STATUS, PolicyCalls.Query.of(0)).value();
    }

    /** A replacement that the planner has begun comes first. */
    private static boolean allows(FailoverStatus status, ClusterRepair.Task task) {
        return status.policy().isActive()
                && !status.policy().maintenance().contains(task.node())
                && status.plan().actions().stream()
                        .filter(action -> action.addsMember() || action.kind() == FailoverAction.Kind.WITHDRAW)
                        .noneMatch(action -> task.shard().isEmpty()
                                ? action.peer().node().equals(task.node())
                                : action.shard().map(ShardConfiguration::id).equals(task.shard()));
    }

    synchronized void close() {
        closed = true;
    }
}
