package io.quorate.failover.execute;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.failover.monitor.HealthSource;
import io.quorate.failover.plan.FailoverDecision;
import io.quorate.failover.plan.FailoverPolicy;
import io.quorate.failover.plan.FailoverStatus;
import io.quorate.failover.plan.PlannerActivity;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.concurrent.DaemonThreads;
import io.quorate.statemachine.concurrent.PeriodicWork;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.node.ops.NodeModule;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.NodeId;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Runs the planner while its node leads the metadata shard, and serves the operations of {@code quorate failover}. */
public final class FailoverModule implements NodeModule {
    /** Answers with the policy, and the plan under it. */
    public static final String STATUS = "failover.status";

    /** Answers with the plan as it would be if failover were enabled and the cluster not in maintenance. */
    public static final String PLAN = "failover.plan";

    /** {@code {limit}}: answers with the newest decisions. */
    public static final String HISTORY = "failover.history";

    /** {@code {expected, policy, node?}}: compares and sets the policy. The node, if there is one, must be registered. */
    public static final String SET_POLICY = "failover.policy";

    /** Adds a decision to the history, for a planner that may have given up its leadership by that decision. */
    static final String RECORD = "failover.record";

    private static final long TICK_MILLIS = 500;

    private final HealthSource health;
    private final PlannerCounts counts = new PlannerCounts();
    private Runnable shutdown = () -> {};

    public FailoverModule(HealthSource health) {
        this.health = health;
    }

    public PlannerActivity activity() {
        return counts.snapshot();
    }

    @Override
    public void start(ModuleContext node) {
        FailoverStore store = new FailoverStore(node);
        PlannerLoop loop = new PlannerLoop(node, health, store, counts);
        ScheduledExecutorService timer =
                Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("failover-planner"));
        shutdown = () -> {
            timer.shutdown();
            loop.close();
            store.close();
        };
        node.serveToReaders(STATUS, arguments -> {
            FailoverTransaction now = store.read();
            return FailoverJson.write(
                    new FailoverStatus(now.policy(), node.self().node(), loop.preview(now, now.policy())));
        });
        node.serveToReaders(PLAN, arguments -> {
            FailoverTransaction now = store.read();
            return FailoverJson.write(
                    loop.preview(now, now.policy().withEnabled(true).withPaused(false)));
        });
        node.serveToReaders(
                HISTORY,
                arguments -> FailoverJson.writeHistory(
                        store.read().history(arguments.path("limit").asInt())));
        node.serveChange(SET_POLICY, arguments -> setPolicy(store, arguments));
        node.serveChange(RECORD, arguments -> {
            FailoverDecision decision = FailoverJson.readDecision(arguments);
            store.update(now -> now.apply(now.ledger().note(decision)));
            return DescriptorJson.object();
        });
        PeriodicWork.start(timer, "planning failover", loop::tick, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private static JsonNode setPolicy(FailoverStore store, JsonNode arguments) {
        FailoverPolicy expected = FailoverJson.readPolicy(arguments.path("expected"));
        FailoverPolicy wanted = FailoverJson.readPolicy(arguments.path("policy"));
        store.update(now -> {
            if (arguments.has("node")) {
                now.checkKnown(DescriptorJson.parse(
                        () -> new NodeId(arguments.path("node").asText())));
            }
            if (!now.policy().equals(expected)) {
                throw new AdminException("CONFLICT", "another caller has changed the failover policy");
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
