package io.quorate.failover.procedure.calls;

import io.quorate.statemachine.cluster.metadata.AdminJson.IfSet;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Access;
import io.quorate.statemachine.cluster.protocol.HandOverPlan;
import io.quorate.statemachine.cluster.protocol.ShardRequest;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** Reads, sets and removes the arbiter of a shard, as far as a switchover needs to. Blocking. */
public final class ArbiterCalls {
    /** From an operator to the primary. */
    public static final AdminOperation<Setup, AdminOperation.Empty> SET =
            AdminOperation.change("arbiter.set", Setup.class, AdminOperation.Empty.class);

    /** From an operator to either side. */
    public static final AdminOperation<Remove, AdminOperation.Empty> REMOVE =
            AdminOperation.change("arbiter.remove", Remove.class, AdminOperation.Empty.class);

    /** The arbiter's status, of which only the settings and the problems are read here. */
    private static final AdminOperation<Query, Status> STATUS =
            AdminOperation.read("arbiter.status", Query.class, Status.class, Access.STATUS);

    /** Gives a primary an arbiter. */
    public record Setup(
            ShardId shard, ShardId arbiterShard, String slot, long promoteAfterMillis, List<String> addresses)
            implements ShardRequest {}

    /** @param untilTimeline if not 0, a shard in a later timeline keeps its arbiter */
    public record Remove(
            ShardId shard, @IfSet boolean force, @IfSet int untilTimeline) implements ShardRequest {
        public Remove(ShardId shard, boolean force) {
            this(shard, force, 0);
        }
    }

    /** Asks for the status of a shard's arbiter. */
    public record Query(ShardId shard, boolean dryRun) implements ShardRequest {}

    /** A shard's arbiter, and what stands in the way of an automatic promotion. */
    public record Protection(HandOverPlan.Arbiter arbiter, List<String> problems) {}

    /** All components are empty if the shard has no arbiter. */
    record Status(
            Optional<ShardId> arbiterShard,
            Optional<String> slot,
            Optional<Long> promoteAfterMillis,
            Optional<List<String>> addresses,
            Optional<List<String>> problems) {}

    private final ClusterCalls calls;

    public ArbiterCalls(ClusterCalls calls) {
        this.calls = calls;
    }

    public Optional<Protection> find(ShardId shard) {
        Status status = calls.onLeader(STATUS, new Query(shard, true));
        return status.arbiterShard()
                .map(arbiterShard -> new Protection(
                        new HandOverPlan.Arbiter(
                                status.addresses().orElseThrow(),
                                arbiterShard,
                                status.slot().orElseThrow(),
                                status.promoteAfterMillis().orElseThrow()),
                        status.problems().orElse(List.of())));
    }

    /** Sets an arbiter, and returns the caller's view of its status once that has no problems, or at the timeout. */
    public <T> T set(
            ShardId primary,
            HandOverPlan.Arbiter arbiter,
            Supplier<Optional<T>> status,
            Function<T, List<String>> problems) {
        long deadline = calls.deadline();
        Setup setup =
                new Setup(primary, arbiter.shard(), arbiter.slot(), arbiter.promoteAfterMillis(), arbiter.addresses());
        calls.onLeader(primary, SET, setup, deadline);
        return Attempts.settled(
                        deadline,
                        "the first leases",
                        status,
                        now -> now.map(problems).orElse(List.of()).isEmpty())
                .orElseThrow(() -> new AdminException(
                        AdminError.CONFLICT, "the arbiter of shard " + primary + " was removed meanwhile"));
    }
}
