package io.quorate.failover;

import io.quorate.failover.execute.FailoverJson;
import io.quorate.failover.execute.FailoverModule;
import io.quorate.failover.plan.FailoverDecision;
import io.quorate.failover.plan.FailoverPlan;
import io.quorate.failover.plan.FailoverPolicy;
import io.quorate.failover.plan.FailoverStatus;
import io.quorate.failover.procedure.LocalRun;
import io.quorate.failover.procedure.Memo;
import io.quorate.failover.procedure.calls.PolicyCalls;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.NodeId;
import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Configures and inspects a cluster's automatic failover. Methods block, can be repeated, and fail with an {@link AdminException}. Its
 * error is {@code UNSUPPORTED} if the metadata leader does not run {@link Failover}. Each change returns the new policy.
 */
@Stable
public final class FailoverAdmin {
    private final ClusterCalls calls;
    private final PolicyCalls planner;

    private FailoverAdmin(ClusterAdmin admin) {
        this.calls = NodeModules.calls(admin);
        this.planner = new PolicyCalls(admin);
    }

    /** Returns an instance that uses the connections and the timeout of a {@link ClusterAdmin}, for as long as that is open. */
    public static FailoverAdmin of(ClusterAdmin admin) {
        return new FailoverAdmin(admin);
    }

    /** Enables failover, which replaces members that have failed for the given time. The rest of the policy stays. */
    public FailoverPolicy enable(Duration replaceAfter) {
        return update(policy -> policy.withEnabled(true).withReplaceAfter(replaceAfter));
    }

    /** Disables failover. A running replacement is withdrawn, unless it has already removed the old member. */
    public FailoverPolicy disable() {
        return update(policy -> policy.withEnabled(false));
    }

    /** Begins or ends maintenance of the whole cluster, during which no change begins. */
    public FailoverPolicy setPaused(boolean paused) {
        return update(policy -> policy.withPaused(paused));
    }

    /** Begins or ends maintenance of a registered node. */
    public FailoverPolicy setMaintenance(NodeId node, boolean on) {
        return update(policy -> policy.withMaintenance(node, on), Optional.of(node));
    }

    /** Makes a registered node a spare, or an ordinary node again. */
    public FailoverPolicy setSpare(NodeId node, boolean on) {
        return update(policy -> policy.withSpare(node, on), Optional.of(node));
    }

    /**
     * Changes the policy atomically. The function is called again after a conflict or a lost answer, so it should be idempotent.
     *
     * @throws AdminException {@code UNKNOWN_NODE} if the policy names a node that is not registered; {@code REFUSED} if it adds a
     *     preferred zone that has no node
     */
    public FailoverPolicy update(UnaryOperator<FailoverPolicy> change) {
        return update(change, Optional.empty());
    }

    private FailoverPolicy update(UnaryOperator<FailoverPolicy> change, Optional<NodeId> node) {
        return FailoverJson.valueOf(
                planner.update(before -> FailoverJson.write(change.apply(FailoverJson.valueOf(before))), node));
    }

    public FailoverPolicy policy() {
        return status().policy();
    }

    /** Returns the policy, what the planner is doing, and what holds it back. */
    public FailoverStatus status() {
        return planner.read(FailoverModule.STATUS, PolicyCalls.Query.of(0)).value();
    }

    /** Returns what the planner would do now if failover were enabled and the cluster not in maintenance. Changes nothing. */
    @Internal
    public FailoverPlan plan() {
        return planner.read(FailoverModule.PLAN, PolicyCalls.Query.of(0)).value();
    }

    /** Returns the newest decisions, oldest first. The cluster keeps 250 moves of leaders and 250 other decisions. */
    @Internal
    public List<FailoverDecision> history(int limit) {
        if (limit < 1) {
            throw new IllegalArgumentException("limit < 1: " + limit);
        }
        return planner.read(FailoverModule.HISTORY, PolicyCalls.Query.of(limit)).value();
    }

    /**
     * Spreads the voters of all data shards over the nodes, by number and size, also while failover is disabled. One replica moves at a time,
     * and the cluster ends a move even if this call does not. The timeout counts from the last progress.
     *
     * @param dryRun whether to change nothing, and report the moves that would be made
     * @throws AdminException {@code REFUSED} while the cluster is in maintenance
     */
    @Internal
    public RebalanceReport rebalance(boolean dryRun, Consumer<String> progress) {
        RebalanceRun run = new RebalanceRun(calls, this, Memo.inMemory(), progress);
        return dryRun ? run.preview() : LocalRun.run(run, progress);
    }

    FailoverJson.Rebalancing ask(FailoverJson.Rebalance request) {
        return planner.read(FailoverModule.REBALANCE, request);
    }
}
