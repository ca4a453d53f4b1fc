package io.quorate.failover.execute;

import io.quorate.failover.monitor.HealthSource;
import io.quorate.failover.plan.FailoverAction;
import io.quorate.failover.plan.FailoverAction.Kind;
import io.quorate.failover.plan.FailoverDecision.Outcome;
import io.quorate.failover.plan.FailoverHold;
import io.quorate.failover.plan.FailoverPlan;
import io.quorate.failover.plan.FailoverPlanner;
import io.quorate.failover.plan.FailoverPolicy;
import io.quorate.failover.plan.PlannerInput;
import io.quorate.failover.plan.RebalanceForecast;
import io.quorate.failover.plan.RebalanceOrder;
import io.quorate.statemachine.cluster.metadata.FailoverRecord;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.wal.engine.ThreadOwner.Stop;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Observes, plans, and runs each action on a thread of its own; the planner bounds their number. It reads the node's own replica of the
 * metadata, so that it keeps planning while that shard cannot commit. Thread-safe, but only one thread calls {@link #tick}.
 */
final class PlannerLoop {
    private static final Logger log = LoggerFactory.getLogger(PlannerLoop.class);

    private final ModuleContext node;
    private final HealthSource health;
    private final FailoverStore store;
    private final PlannerCounts counts;
    private final AutomaticRepair repair;

    // Guarded by this.
    private final FailoverPlanner planner = new FailoverPlanner();
    private final Map<FailoverAction, Thread> workers = new HashMap<>();
    private final Set<FailoverAction> interrupted = new HashSet<>();
    private Set<String> loggedHolds = Set.of();
    private boolean closed;

    private volatile boolean askedToRebalance;

    // Used only by tick.
    private Optional<FailoverTransaction> state = Optional.empty();
    private long readAtLsn = -1;

    PlannerLoop(ModuleContext node, HealthSource health, FailoverStore store, PlannerCounts counts) {
        this.node = node;
        this.health = health;
        this.store = store;
        this.counts = counts;
        this.repair = new AutomaticRepair(node);
    }

    void tick() {
        Optional<ManagedShard> replica = node.shards().find(MetadataShard.ID);
        Optional<PlannerInput> input =
                replica.map(MetadataShard::local).flatMap(this::refresh).map(now -> input(now, now.policy()));
        if (input.isPresent() && replica.orElseThrow().status().leads()) {
            lead(input.get());
            repair.tick(input, state.orElseThrow().declaredVoters());
        } else {
            follow(input);
            repair.tick(Optional.empty(), Map.of());
        }
    }

    /** Returns nothing in a cluster in which failover was never configured, and no rebalance asked for. */
    private Optional<FailoverTransaction> refresh(MetadataShard metadata) {
        long lsn = metadata.appliedLsn();
        try {
            if (lsn != readAtLsn || askedToRebalance && state.isEmpty()) {
                state = askedToRebalance
                                || metadata.document(FailoverRecord.KEY).value().isPresent()
                        ? Optional.of(new FailoverTransaction(metadata))
                        : Optional.empty();
                readAtLsn = lsn;
            }
            return state;
        } catch (AdminException e) {
            log.debug("[{}] the failover state cannot be read: {}", node.self().node(), e.getMessage());
            return Optional.empty();
        }
    }

    PlannerInput input(FailoverTransaction now, FailoverPolicy policy) {
        boolean shortOfCpu = node.shards().executors().threads().cpu().isShort();
        return new PlannerInput(policy, now.ledger(), now.cluster(), health.report(), shortOfCpu);
    }

    /** Returns what the planner would do now under a policy. */
    synchronized FailoverPlan preview(FailoverTransaction now, FailoverPolicy policy) {
        return planner.plan(input(now, policy));
    }

    /** Returns what the last tick read, if this node leads. Only the thread that ticks may call it. */
    Optional<PlannerInput> leading() {
        return state.filter(now -> node.ledMetadata().isPresent()).map(now -> input(now, now.policy()));
    }

    synchronized void rebalance(RebalanceOrder order) {
        askedToRebalance = true;
        planner.rebalance(order, health.report().nowMillis());
    }

    synchronized Supplier<RebalanceForecast> forecast(PlannerInput input, RebalanceOrder order) {
        return planner.forecast(input, order);
    }

    private synchronized void lead(PlannerInput input) {
        if (closed) {
            return;
        }
        FailoverPlanner.Orders orders = planner.step(input);
        orders.stop().forEach(this::interrupt);
        for (FailoverAction action : orders.start()) {
            log.info("[{}] {}, because {}", node.self().node(), action.summary(), action.reason());
            Thread worker =
                    node.threads().task("failover " + action.subject(), Stop.FINISH, () -> execute(input, action));
            workers.put(action, worker);
            worker.start();
        }
        counts.update(input.policy().isActive(), workers.size(), orders.holds());
        logNewHolds(input.policy().isActive() ? orders.holds() : List.of());
    }

    /** The next leader resumes the replacements. Moves of leaders are short, and one of them may be the reason for the change. */
    private synchronized void follow(Optional<PlannerInput> input) {
        counts.update(false, workers.size(), List.of());
        input.ifPresent(now -> planner.follow(now.policy(), now.health().nowMillis()));
        workers.keySet().stream()
                .filter(action -> action.kind() != Kind.MOVE_LEADER)
                .forEach(this::interrupt);
    }

    private void interrupt(FailoverAction action) {
        interrupted.add(action);
        workers.get(action).interrupt();
    }

    private void logNewHolds(List<FailoverHold> holds) {
        Set<String> current = new HashSet<>();
        for (FailoverHold hold : holds) {
            String key = hold.subject() + " " + hold.cause();
            boolean needsOperator = hold.cause() == FailoverHold.Cause.UNREPLICATED_WRITES
                    || hold.cause() == FailoverHold.Cause.NO_CANDIDATE
                    || hold.cause() == FailoverHold.Cause.TOO_MANY_FAILED;
            if (needsOperator && current.add(key) && !loggedHolds.contains(key)) {
                log.warn("[{}] {}: {}", node.self().node(), hold.subject(), hold.reason());
            }
        }
        loggedHolds = current;
    }

    private void execute(PlannerInput input, FailoverAction action) {
        try (ActionRunner runner = new ActionRunner(node, store, input, action)) {
            Optional<String> failure = failureOf(runner);
            if (end(action, failure)) {
                runner.record(failure.isEmpty() ? Outcome.DONE : Outcome.FAILED, failure.orElse(""));
            }
        } catch (RuntimeException | Error e) {
            log.error("[{}] {}: internal error", node.self().node(), action.summary(), e);
            end(action, Optional.of(e.toString()));
        }
    }

    private static Optional<String> failureOf(ActionRunner runner) {
        try {
            runner.run();
            return Optional.empty();
        } catch (AdminException e) {
            return Optional.of(e.getMessage());
        }
    }

    /** Returns true if the result belongs in the history, which keeps only the first of repeated failures. */
    private synchronized boolean end(FailoverAction action, Optional<String> failure) {
        if (!workers.remove(action, Thread.currentThread())) {
            return false;
        }
        boolean stopped = interrupted.remove(action);
        Thread.interrupted(); // An interrupt that came too late must not keep the result out of the history.
        boolean news = failure.isEmpty() || !stopped && !planner.isRetry(action);
        if (failure.isEmpty()) {
            log.info("[{}] {}: done", node.self().node(), action.summary());
            planner.succeeded(action);
            counts.succeeded(action.kind());
        } else if (stopped) {
            log.info("[{}] {}: interrupted", node.self().node(), action.summary());
            planner.stopped(action);
        } else {
            log.warn("[{}] {}: {}", node.self().node(), action.summary(), failure.get());
            planner.failed(action, failure.get());
            counts.failed(action.kind());
        }
        return news && !closed;
    }

    synchronized void close() {
        closed = true;
        repair.close();
        counts.update(false, 0, List.of());
        workers.keySet().forEach(this::interrupt);
    }
}
