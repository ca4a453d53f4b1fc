package io.quorate.failover.backup;

import io.quorate.failover.procedure.NextStep;
import io.quorate.failover.procedure.OperationStatus.Result;
import io.quorate.failover.procedure.Procedure;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Takes the steps of a {@link BackupRestore}.
 *
 * <ol>
 *   <li>Hold the backup, check the cluster, and read the whole backup. A crash up to here leaves the cluster unchanged.
 *   <li>Restore the zones and the lineage.
 *   <li>Create each shard and load its state. That is the shard's point of no return: an abort removes only those that await their state.
 *   <li>Restore the routes and the failover policy.
 *   <li>Configure and finish each shard, and release the hold.
 * </ol>
 *
 * <p>A new instance plans again from the marks in the metadata.
 */
final class RestoreProcedure implements Procedure<Result> {
    private final Supplier<BackupRestore> opening;
    private final RestoreAbort abort;
    private final Runnable release;
    private final Consumer<BackupSteps.Step> taking;
    private final Deque<BackupSteps.Step> steps = new ArrayDeque<>();
    private Optional<BackupRestore> restore = Optional.empty();

    /**
     * @param opening reads the manifest; an abort does not call it, and so needs no place
     * @param release tries to end the hold on the backup
     * @param taking runs a step, and throws its failure in the form that the runner's caller expects
     */
    RestoreProcedure(
            Supplier<BackupRestore> opening, RestoreAbort abort, Runnable release, Consumer<BackupSteps.Step> taking) {
        this.taking = taking;
        this.release = release;
        this.opening = opening;
        this.abort = abort;
    }

    @Override
    public NextStep<Result> next(long nowNanos) {
        if (restore.isEmpty()) {
            taking.accept(this::plan);
        }
        if (steps.isEmpty()) {
            return new NextStep.Done<>(
                    BackupSteps.resultOf(restore.orElseThrow().result(), "restored"));
        }
        return new NextStep.Act<>("", () -> taking.accept(steps.remove()));
    }

    private void plan() {
        BackupRestore opened = opening.get();
        steps.addAll(opened.plan());
        restore = Optional.of(opened);
    }

    @Override
    public NextStep<Result> nextOfAbort(long nowNanos) {
        NextStep<Result> step = abort.next();
        if (step instanceof NextStep.Undone<Result>) {
            release.run();
        }
        return step;
    }
}
