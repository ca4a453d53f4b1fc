package io.quorate.failover.backup;

import io.quorate.failover.procedure.Memo;
import io.quorate.failover.procedure.NextStep;
import io.quorate.failover.procedure.OperationOps;
import io.quorate.failover.procedure.OperationStatus.Result;
import io.quorate.failover.procedure.Procedure;
import io.quorate.failover.procedure.ProcedureKind.Connections;
import io.quorate.failover.procedure.Submission;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.metadata.ShardInfo;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.BackupOps;
import io.quorate.statemachine.cluster.protocol.BackupOps.Hold;
import io.quorate.statemachine.cluster.protocol.BackupOps.Mark;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.RestoreProgress;
import io.quorate.statemachine.node.ops.UnfinishedRestore;
import io.quorate.topology.ShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Gives up a restore from any source. Each step erases what named the next, so the memo first collects all that belongs to the restore.
 *
 * <ol>
 *   <li>Abort the restore's operation, and wait for its end.
 *   <li>Remove the shards that await their state, and replace the marks of the others with notes, in one compare-and-set.
 *   <li>Release the hold on the backup.
 * </ol>
 */
final class AbandonProcedure implements Procedure<Result> {
    /** A command that runs the restore itself stops at its next heartbeat, and may store a mark until then. */
    private static final Duration STOPPING = Duration.ofMillis(1500);

    /**
     * The memo.
     *
     * @param shards the one that the operator has named, and those of the restore's operation
     * @param created the unfinished shards that the restore had created
     * @param locks keep a new restore of the shards from beginning meanwhile
     */
    record Scope(Set<ShardId> shards, Set<ShardId> created, Set<Hold> holds, Set<String> locks) {}

    private final ClusterAdmin admin;
    private final ClusterCalls calls;
    private final ShardId shard;
    private final Optional<Connections> node;
    private final Memo memo;
    private boolean stopping;

    /** The list of shards omits removed ones, whose marks therefore look unfinished here. The leader knows better, and is asked once for each. */
    private final Set<ShardId> abandoned = new HashSet<>();

    /** @param node empty in the caller's process, which knows of no operation and leaves the holds to the result */
    AbandonProcedure(ClusterAdmin admin, ShardId shard, Optional<Connections> node) {
        this.admin = admin;
        this.calls = NodeModules.calls(admin);
        this.shard = shard;
        this.node = node;
        this.memo = node.map(Connections::memo).orElseGet(Memo::inMemory);
    }

    @Override
    public NextStep<Result> next(long nowNanos) {
        if (stopping) {
            stopping = false;
            return new NextStep.Wait<>("", STOPPING.toNanos());
        }
        Scope known = memo.read(Scope.class).orElse(new Scope(Set.of(shard), Set.of(), Set.of(), Set.of()));
        Optional<Submission> operation = node.flatMap(own -> own.holderOf("shard " + shard))
                .filter(holder -> holder.kind().equals(RestoreKind.NAME));
        List<Mark> marks =
                calls.onMetadata(BackupOps.MARKS, AdminOperation.EMPTY).marks();
        List<ShardRecord> records = calls.shards(calls.deadline());
        List<Mark> open = UnfinishedRestore.marksWith(known.shards(), marks, records);
        Set<ShardId> present = records.stream()
                .filter(record -> record.state() != ShardInfo.State.REMOVING)
                .map(record -> record.descriptor().shard())
                .collect(Collectors.toSet());
        Scope scope = widen(known, operation, open, present);
        if (!scope.equals(known)) {
            return new NextStep.Act<>("", () -> memo.write(scope));
        }
        if (operation.isPresent()) {
            String id = operation.get().id();
            stopping = true;
            return new NextStep.Act<>(
                    "aborting operation " + id, () -> calls.onMetadata(OperationOps.ABORT, new OperationOps.Id(id)));
        }
        Optional<ShardId> unfinished = open.stream()
                .map(Mark::shard)
                .filter(name -> !abandoned.contains(name))
                .findFirst();
        if (unfinished.isPresent()) {
            return new NextStep.Act<>("giving up the restore", () -> {
                RestoreProgress.abort(admin, unfinished.get());
                abandoned.add(unfinished.get());
            });
        }
        return new NextStep.Done<>(finish(scope, present));
    }

    private Scope widen(Scope known, Optional<Submission> operation, List<Mark> open, Set<ShardId> present) {
        Set<ShardId> shards = new HashSet<>(known.shards());
        Set<ShardId> created = new HashSet<>(known.created());
        Set<Hold> holds = new HashSet<>(known.holds());
        operation
                .map(request -> AdminJson.read(request.arguments(), RestoreKind.Arguments.class))
                .ifPresent(restore -> {
                    shards.addAll(restore.shards());
                    holds.add(restore.holdOf(admin.cluster().orElseThrow()));
                });
        for (Mark mark : open) {
            mark.pending().flatMap(BackupOps.Pending::hold).ifPresent(holds::add);
            if (present.contains(mark.shard())) {
                created.add(mark.shard());
            }
        }
        return new Scope(
                shards,
                created,
                holds,
                shards.stream().map(name -> "shard " + name).collect(Collectors.toSet()));
    }

    private Result finish(Scope scope, Set<ShardId> present) {
        List<Hold> left = new ArrayList<>(scope.holds());
        node.ifPresent(own -> left.removeIf(hold -> RestoreKind.release(hold, own)));
        Map<Boolean, List<ShardId>> kept =
                scope.created().stream().sorted().collect(Collectors.partitioningBy(present::contains));
        return Result.of(
                "shard " + shard + " has no unfinished restore now",
                List.of(),
                new AbandonKind.Outcome(kept.get(false), kept.get(true), left));
    }

    @Override
    public NextStep<Result> nextOfAbort(long nowNanos) {
        return new NextStep.Undone<>("the abort has stopped; 'quorate status' shows what is left of the restore");
    }
}
