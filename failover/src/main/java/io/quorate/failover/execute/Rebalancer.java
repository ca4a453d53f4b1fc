package io.quorate.failover.execute;

import io.quorate.failover.detector.Health;
import io.quorate.failover.plan.ClusterInventory.RegisteredNode;
import io.quorate.failover.plan.FailoverDecision;
import io.quorate.failover.plan.FailoverDecision.Outcome;
import io.quorate.failover.plan.FailoverHold;
import io.quorate.failover.plan.PlannerInput;
import io.quorate.failover.plan.RebalanceForecast;
import io.quorate.failover.plan.RebalanceOrder;
import io.quorate.failover.plan.RebalanceOrder.Space;
import io.quorate.failover.plan.ReplicaMove;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ThreadOwner.Stop;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives the planner its orders to rebalance, with the sizes that the nodes report. It asks only while one is wanted. Thread-safe. */
final class Rebalancer {

    private static final Logger log = LoggerFactory.getLogger(Rebalancer.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration MAX_AGE = Duration.ofSeconds(5);

    private final ModuleContext node;
    private final FailoverStore store;
    private final PlannerLoop loop;
    private final AtomicBoolean ordering = new AtomicBoolean();

    // Guarded by this.
    private Map<PeerId, Space> reports = Map.of();
    private long askedNanos = System.nanoTime() - MAX_AGE.toNanos();

    Rebalancer(ModuleContext node, FailoverStore store, PlannerLoop loop) {
        this.node = node;
        this.store = store;
        this.loop = loop;
    }

    Space ownSpace() {
        return new Space(
                node.shards().space().spareBytes(), node.shards().space().checkpointSizes());
    }

    /** Runs on the planner's thread, which it must not block. */
    void tick() {
        Optional<PlannerInput> wanted = loop.leading()
                .filter(now -> now.policy().isActive()
                        && now.policy().rebalance()
                        && now.ledger().open().isEmpty());
        if (wanted.isPresent() && ordering.compareAndSet(false, true)) {
            node.threads()
                    .task("failover rebalance", Stop.FINISH, () -> {
                        try {
                            loop.rebalance(new RebalanceOrder(false, space(wanted.get(), true), Set.of()));
                        } finally {
                            ordering.set(false);
                        }
                    })
                    .start();
        }
    }

    FailoverJson.Rebalancing answer(FailoverJson.Rebalance request) {
        FailoverTransaction now = store.read();
        if (now.policy().paused() && !request.dryRun()) {
            throw new AdminException(AdminError.REFUSED, "no replica moves until 'quorate failover maintenance off'");
        }
        PlannerInput input = loop.input(now, now.policy());
        RebalanceOrder order =
                new RebalanceOrder(true, space(input, request.after().isEmpty()), Set.copyOf(request.barred()));
        RebalanceForecast forecast = loop.forecast(input, order).get();
        long lastId = now.ledger().lastId();
        List<FailoverJson.BegunMove> begun = now.history(Integer.MAX_VALUE).stream()
                .filter(decision -> RebalanceForecast.isMove(decision.action()))
                .filter(decision -> decision.outcome() == Outcome.RUNNING
                        || decision.id() > request.after().orElse(lastId))
                .map(decision -> describe(decision, order))
                .toList();
        // The caller bars the places of the moves that have ended, so it must have seen them before the next one
        // begins.
        if (!request.dryRun() && begun.isEmpty()) {
            loop.rebalance(order);
        }
        List<String> holds = loop.preview(now, now.policy()).holds().stream()
                .filter(hold -> hold.cause() != FailoverHold.Cause.DISABLED)
                .map(hold -> hold.subject() + ": " + hold.reason())
                .toList();
        return new FailoverJson.Rebalancing(lastId, begun, forecast, holds);
    }

    private static FailoverJson.BegunMove describe(FailoverDecision decision, RebalanceOrder order) {
        ShardId shard = decision.action().shard().orElseThrow().id();
        Peer target = decision.action().target().orElseThrow();
        ReplicaMove move = new ReplicaMove(
                shard, decision.action().peer().node(), target.id().node(), order.sizeOf(shard));
        return new FailoverJson.BegunMove(decision.id(), move, target, decision.outcome(), decision.detail());
    }

    private synchronized Map<PeerId, Space> space(PlannerInput input, boolean fresh) {
        if (!fresh && System.nanoTime() - askedNanos < MAX_AGE.toNanos()) {
            return reports;
        }
        Map<PeerId, Space> found = new HashMap<>();
        try (ClusterAdmin admin = NodeModules.admin(node, TIMEOUT, line -> {})) {
            ClusterCalls calls = NodeModules.calls(admin);
            input.cluster().nodes().stream()
                    .filter(other -> input.health().stateOf(other.peer()) != Health.FAILED)
                    .forEach(other -> ask(calls, other).ifPresent(space -> found.put(other.peer(), space)));
        }
        reports = found;
        askedNanos = System.nanoTime();
        return reports;
    }

    private Optional<Space> ask(ClusterCalls calls, RegisteredNode other) {
        try {
            return Optional.of(calls.callChecked(
                    new Peer(other.peer(), other.address(), Role.VOTER),
                    FailoverModule.SPACE,
                    AdminOperation.EMPTY,
                    TIMEOUT));
        } catch (AdminException e) {
            log.debug("[{}] {} does not report its space: {}", node.self().node(), other.peer(), e.getMessage());
            return Optional.empty();
        }
    }
}
