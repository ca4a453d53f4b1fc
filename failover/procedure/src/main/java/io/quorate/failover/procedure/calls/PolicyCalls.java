package io.quorate.failover.procedure.calls;

import io.quorate.statemachine.cluster.metadata.AdminJson.IfSet;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Access;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Reads and changes the failover policy at the metadata leader. Blocking. */
public final class PolicyCalls {
    public static final AdminOperation<SetPolicy, StoredPolicy> SET_POLICY =
            AdminOperation.change("failover.policy", SetPolicy.class, StoredPolicy.class);

    /** The planner's status, of which only the policy is read here. */
    private static final AdminOperation<Query, Status> STATUS =
            AdminOperation.read("failover.status", Query.class, Status.class, Access.STATUS);

    /** Only a planner that can rebalance answers this. Its reply is not read here. */
    private static final AdminOperation<AdminOperation.Empty, AdminOperation.Empty> SPACE = AdminOperation.read(
            "failover.space", AdminOperation.Empty.class, AdminOperation.Empty.class, Access.OPERATOR);

    /** A compare-and-set. The node, if there is one, must be registered. */
    public record SetPolicy(Optional<NodeId> node, StoredPolicy expected, StoredPolicy policy) {}

    /** A question to the planner, with the number of decisions that its history should have. */
    public record Query(@IfSet boolean dryRun, @IfSet int limit) {
        public static Query of(int limit) {
            return new Query(true, limit);
        }
    }

    record Status(StoredPolicy policy) {}

    private final ClusterCalls calls;

    public PolicyCalls(ClusterAdmin admin) {
        this.calls = NodeModules.calls(admin);
    }

    /** Returns the policy, or nothing if the metadata leader does not run failover. */
    public Optional<StoredPolicy> find() {
        try {
            return Optional.of(read(STATUS, Query.of(0)).policy());
        } catch (AdminException e) {
            if (e.kind() != AdminError.UNSUPPORTED) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** Returns the policy whose spares and nodes in maintenance decide where replicas go, also in a cluster without failover. */
    public StoredPolicy current() {
        return find().orElse(StoredPolicy.DEFAULT);
    }

    /** Changes the policy atomically, and returns the new one. The function is called again after a conflict or a lost answer. */
    public StoredPolicy update(UnaryOperator<StoredPolicy> change, Optional<NodeId> node) {
        long deadline = calls.deadline();
        return calls.eventually(deadline, "the change of the failover policy", () -> {
            StoredPolicy before = call(STATUS, Query.of(0), deadline).policy();
            StoredPolicy after = change.apply(before);
            return call(SET_POLICY, new SetPolicy(node, before, after), deadline);
        });
    }

    /** Calls the planner until it answers, or fails as {@code UNSUPPORTED} if the metadata leader has none. */
    public <Q, R> R read(AdminOperation<Q, R> operation, Q arguments) {
        long deadline = calls.deadline();
        return calls.eventually(deadline, "'" + operation + "'", () -> call(operation, arguments, deadline));
    }

    private <Q, R> R call(AdminOperation<Q, R> operation, Q arguments, long deadline) {
        String leader = calls.locateLeader(ShardId.METADATA, List.of()).address();
        try {
            return calls.call(leader, operation, arguments, ClusterCalls.remaining(deadline));
        } catch (AdminException e) {
            if (e.kind() != AdminError.UNKNOWN_OPERATION) {
                throw e;
            }
            throw new AdminException(
                    AdminError.UNSUPPORTED,
                    "the metadata leader at " + leader
                            + " does not run failover: it is stopping, or is embedded without Failover.start",
                    e);
        }
    }
}
