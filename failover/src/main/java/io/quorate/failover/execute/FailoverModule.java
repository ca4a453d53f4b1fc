package io.quorate.failover.execute;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.EMPTY;
import static io.quorate.statemachine.cluster.protocol.AdminOperation.change;
import static io.quorate.statemachine.cluster.protocol.AdminOperation.read;

import io.quorate.failover.execute.FailoverJson.Decision;
import io.quorate.failover.execute.FailoverJson.History;
import io.quorate.failover.execute.FailoverJson.Plan;
import io.quorate.failover.execute.FailoverJson.Status;
import io.quorate.failover.monitor.HealthSource;
import io.quorate.failover.plan.FailoverDecision;
import io.quorate.failover.plan.FailoverPolicy;
import io.quorate.failover.plan.FailoverStatus;
import io.quorate.failover.plan.PlannerActivity;
import io.quorate.failover.plan.RebalanceOrder;
import io.quorate.failover.procedure.calls.PolicyCalls;
import io.quorate.failover.procedure.calls.PolicyCalls.Query;
import io.quorate.failover.procedure.calls.PolicyCalls.SetPolicy;
import io.quorate.failover.procedure.calls.StoredPolicy;
import io.quorate.statemachine.client.concurrent.PeriodicWork;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Access;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Empty;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.node.ops.NodeModule;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.wal.engine.ThreadOwner.Stop;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Runs the planner while its node leads the metadata shard, and serves the operations of {@code quorate failover}. */
public final class FailoverModule implements NodeModule {
    /** Answers with the policy, and the plan under it. */
    public static final AdminOperation<Query, Status> STATUS =
            read("failover.status", Query.class, Status.class, Access.STATUS);

    /** Answers with the plan as it would be if failover were enabled and the cluster not in maintenance. */
    public static final AdminOperation<Query, Plan> PLAN =
            read("failover.plan", Query.class, Plan.class, Access.STATUS);

    /** Answers with the newest decisions. */
    public static final AdminOperation<Query, History> HISTORY =
            read("failover.history", Query.class, History.class, Access.STATUS);

    /** Adds a decision to the history, for a planner that may have given up its leadership by that decision. */
    public static final AdminOperation<Decision, Empty> RECORD = change("failover.record", Decision.class, Empty.class);

    /** Lets the next move of a rebalance begin, and answers with its progress. */
    public static final AdminOperation<FailoverJson.Rebalance, FailoverJson.Rebalancing> REBALANCE =
            change("failover.rebalance", FailoverJson.Rebalance.class, FailoverJson.Rebalancing.class);

    /** Answers with the node's free space and the sizes of its replicas. */
    public static final AdminOperation<Empty, RebalanceOrder.Space> SPACE =
            read("failover.space", Empty.class, RebalanceOrder.Space.class, Access.OPERATOR);

    private static final long TICK_MILLIS = 500;

    private final HealthSource health;
    private final PlannerCounts counts = new PlannerCounts();
    private final Map<String, Runnable> ticked = new LinkedHashMap<>();
    private Runnable shutdown = () -> {};

    public FailoverModule(HealthSource health) {
        this.health = health;
    }

    /** Lets other work, which must not block, share the planner's timer. Call it before the module starts. */
    public void addToTick(String name, Runnable work) {
        ticked.put(name, work);
    }

    public PlannerActivity activity() {
        return counts.snapshot();
    }

    @Override
    public void start(ModuleContext node) {
        FailoverStore store = new FailoverStore(node);
        PlannerLoop loop = new PlannerLoop(node, health, store, counts);
        ScheduledExecutorService timer = node.threads().timer("failover-planner", Stop.FINISH);
        shutdown = loop::close;
        node.serve(STATUS, request -> {
            FailoverTransaction now = store.read();
            return FailoverJson.write(
                    new FailoverStatus(now.policy(), node.self().node(), loop.preview(now, now.policy())));
        });
        node.serve(PLAN, request -> {
            FailoverTransaction now = store.read();
            return FailoverJson.write(
                    loop.preview(now, now.policy().withEnabled(true).withPaused(false)));
        });
        node.serve(HISTORY, request -> FailoverJson.writeHistory(store.read().history(request.limit())));
        node.serve(PolicyCalls.SET_POLICY, request -> setPolicy(store, request));
        node.serve(RECORD, request -> {
            FailoverDecision decision = request.value();
            store.update(now -> now.apply(now.ledger().note(decision)));
            return EMPTY;
        });
        Rebalancer rebalancer = new Rebalancer(node, store, loop);
        node.serve(SPACE, request -> rebalancer.ownSpace());
        node.serve(REBALANCE, rebalancer::answer);
        PeriodicWork.start(
                timer,
                "rebalancing",
                rebalancer::tick,
                node.shards().periods().rebalance().toMillis(),
                TimeUnit.MILLISECONDS);
        PeriodicWork.start(timer, "planning failover", loop::tick, TICK_MILLIS, TimeUnit.MILLISECONDS);
        ticked.forEach((name, work) -> PeriodicWork.start(timer, name, work, TICK_MILLIS, TimeUnit.MILLISECONDS));
    }

    private static StoredPolicy setPolicy(FailoverStore store, SetPolicy request) {
        FailoverPolicy expected = FailoverJson.valueOf(request.expected());
        FailoverPolicy wanted = FailoverJson.valueOf(request.policy());
        store.update(now -> {
            request.node().ifPresent(now::checkKnown);
            if (!now.policy().equals(expected)) {
                throw new AdminException(AdminError.CONFLICT, "another caller has changed the failover policy");
            }
            now.setPolicy(wanted);
        });
        return FailoverJson.write(wanted);
    }

    @Override
    public void stop() {
        shutdown.run();
    }
}
