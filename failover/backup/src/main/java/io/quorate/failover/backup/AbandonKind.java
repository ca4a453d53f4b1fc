package io.quorate.failover.backup;

import io.quorate.failover.procedure.LocalRun;
import io.quorate.failover.procedure.OperationClient;
import io.quorate.failover.procedure.OperationStatus;
import io.quorate.failover.procedure.OperationStatus.Result;
import io.quorate.failover.procedure.Procedure;
import io.quorate.failover.procedure.ProcedureKind;
import io.quorate.failover.procedure.Submission;
import io.quorate.statemachine.cluster.protocol.BackupOps;
import io.quorate.statemachine.cluster.protocol.BackupOps.Abandon;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Runs an {@link AbandonProcedure}, for {@code restore --abort}. */
public final class AbandonKind implements ProcedureKind<Abandon> {
    private static final String NAME = "restore-abort";

    /** @param holds those that may still keep a backup from being deleted */
    public record Outcome(List<ShardId> removed, List<ShardId> kept, List<BackupOps.Hold> holds) {}

    /**
     * Gives up the unfinished restore that a shard is part of, in the cluster if that can run it. Blocking.
     *
     * @param places opens a place that the nodes cannot use, if the caller can
     */
    public static Outcome run(ClusterAdmin admin, ShardId shard, Function<String, Optional<Backups>> places) {
        Outcome outcome = submit(admin, shard).reportAs(Outcome.class);
        List<BackupOps.Hold> left = new ArrayList<>(outcome.holds());
        left.removeIf(hold -> places.apply(hold.place())
                .filter(backups -> BackupHold.end(backups.place(backups.report()), hold))
                .isPresent());
        return new Outcome(outcome.removed(), outcome.kept(), left);
    }

    private static Result submit(ClusterAdmin admin, ShardId shard) {
        OperationClient client = new OperationClient(admin);
        try {
            OperationStatus status = client.submit(Submission.of(
                    NAME, new Abandon(shard), false, NodeModules.calls(admin).timeout(), false));
            return OperationClient.require(client.awaitEnd(status, line -> {}), OperationStatus.State.DONE);
        } catch (AdminException e) {
            if (!OperationClient.isLeftToCaller(e)) {
                throw e;
            }
            return LocalRun.run(new AbandonProcedure(admin, shard, Optional.empty()), line -> {});
        }
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Class<Abandon> arguments() {
        return Abandon.class;
    }

    @Override
    public String subject(Abandon arguments) {
        return "shard " + arguments.shard();
    }

    /** The restore may still have the shards' locks, so the memo takes them. */
    @Override
    public List<String> locks(Abandon arguments) {
        return List.of();
    }

    @Override
    public boolean isRepetition(Abandon running, Abandon wanted) {
        return true;
    }

    @Override
    public Procedure<Result> open(Abandon arguments, Submission request, Connections connections) {
        return new AbandonProcedure(connections.here(), arguments.shard(), Optional.of(connections));
    }
}
