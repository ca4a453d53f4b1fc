package io.quorate.failover.operations.rejoin;

import io.quorate.statemachine.cluster.metadata.Document;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.ShardInfo;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Empty;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.node.ops.NodeModule;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.ShardId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** Keeps the plans of unfinished rejoins under {@code rejoin/SHARD} in the metadata, on its leader, and reports them. Thread-safe. */
public final class RejoinModule implements NodeModule {
    public static final AdminOperation<LogOps.Of, Stored> PLAN =
            AdminOperation.read("rejoin.plan", LogOps.Of.class, Stored.class, AdminOperation.Access.OPERATOR);

    /** Stores a plan and begins the removal of its shard, in one transaction. It answers with the first plan for that shard. */
    public static final AdminOperation<Begin, RejoinPlan> BEGIN =
            AdminOperation.change("rejoin.begin", Begin.class, RejoinPlan.class);

    public static final AdminOperation<End, Empty> END = AdminOperation.change("rejoin.end", End.class, Empty.class);

    private static final String PREFIX = "rejoin/";
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(10);

    /** @param confirmed the log that was saved */
    public record Begin(RejoinPlan plan, FencedLog confirmed) {}

    /** A shard's plan, if its rejoin is unfinished. */
    public record Stored(Optional<RejoinPlan> plan) {}

    /** @param group of the former primary, so that a late call leaves the plan of a later rejoin alone */
    public record End(ShardId shard, UUID group) {}

    @Override
    public void start(ModuleContext node) {
        node.serve(
                PLAN, request -> new Stored(node.requireLedMetadata().get(PREFIX + request.shard(), RejoinPlan.class)));
        node.serve(BEGIN, request -> begin(node, request));
        node.serve(END, request -> end(node.requireLedMetadata(), request));
        node.addFindingsToStatus(() -> node.shards()
                .find(MetadataShard.ID)
                .filter(metadata -> metadata.status().leads())
                .map(RejoinModule::findings)
                .orElse(List.of()));
    }

    @Override
    public void stop() {
        // The node withdraws the operations and the findings.
    }

    private static RejoinPlan begin(ModuleContext node, Begin request) {
        RejoinPlan plan = request.plan();
        MetadataShard metadata = node.requireLedMetadata();
        if (plan.shard().equals(MetadataShard.ID)) {
            throw new AdminException(AdminError.REFUSED, "the metadata shard cannot be removed");
        }
        UUID group = plan.former().groupId();
        // The record is read first, so that a removal by another rejoin is seen together with its plan.
        Document<ShardRecord> listed =
                metadata.document(ShardRecord.key(plan.shard().value()), ShardRecord.class);
        Document<RejoinPlan> stored = metadata.document(PREFIX + plan.shard(), RejoinPlan.class);
        Optional<RejoinPlan> first =
                stored.value().filter(other -> other.former().groupId().equals(group));
        if (first.isPresent()) {
            return first.get();
        }
        ShardRecord record = listed.value()
                .filter(found -> found.state() == ShardInfo.State.ACTIVE
                        && !found.split()
                        && found.descriptor().groupId().equals(group))
                .orElseThrow(() -> new AdminException(
                        AdminError.CHANGED, "another command has removed, split or recreated shard " + plan.shard()));
        RejoinPlan passed = passGate(node, request);
        ShardRecord removing = record.with(ShardInfo.State.REMOVING, Set.of());
        metadata.replaceAll(List.of(stored.to(passed), listed.to(removing)));
        return passed;
    }

    /**
     * The call may come from a deposed runner, long after its own checks, or from an earlier release. The successor may be lost by now, or
     * an operator may have promoted the shard.
     */
    private static RejoinPlan passGate(ModuleContext node, Begin request) {
        try (ClusterAdmin admin = NodeModules.admin(node, LEADER_TIMEOUT, line -> {})) {
            return new RejoinCalls(admin, request.plan().shard()).gate().close(request.plan(), request.confirmed());
        } catch (RejoinException e) {
            throw e.asAdminException();
        }
    }

    private static Empty end(MetadataShard metadata, End request) {
        Document<RejoinPlan> stored = metadata.document(PREFIX + request.shard(), RejoinPlan.class);
        if (stored.value()
                .filter(plan -> plan.former().groupId().equals(request.group()))
                .isPresent()) {
            metadata.replace(stored.deleted());
        }
        return AdminOperation.EMPTY;
    }

    private static List<ClusterFinding> findings(ManagedShard metadata) {
        try {
            return MetadataShard.local(metadata).list(PREFIX, RejoinPlan.class).stream()
                    .map(RejoinModule::finding)
                    .toList();
        } catch (AdminException unreadable) {
            return List.of(); // The status must answer, and it shows by itself that the metadata cannot be read.
        }
    }

    private static ClusterFinding finding(RejoinPlan plan) {
        String shard = plan.shard().value();
        return new ClusterFinding(
                ClusterFinding.Code.REJOIN_UNFINISHED,
                "",
                shard,
                "the rejoin of shard " + shard + " has not finished; what only it had is in "
                        + plan.saved().place());
    }
}
