package io.quorate.failover.backup;

import io.quorate.failover.procedure.LocalRun;
import io.quorate.failover.procedure.NextStep;
import io.quorate.failover.procedure.Procedure;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Restores the shards of a {@link RestoreSource}.
 *
 * <ol>
 *   <li>Check the source and the cluster, and take the source's first steps. A backup is held and read whole, and brings its zones and lineage.
 *   <li>Reserve each shard's name and members.
 *   <li>Load each shard's state. That is the shard's point of no return: an abort removes only those that await their state.
 *   <li>Open each shard for writes.
 *   <li>Take the source's last steps. A backup brings its routes, failover policy, further members and striped files, and is released.
 * </ol>
 *
 * <p>A new instance plans again from the marks and the shards' records in the metadata.
 *
 * @param <R> the source's outcome
 */
final class RestoreProcedure<R> implements Procedure<R> {
    private final Supplier<? extends RestoreSource<R>> opening;
    private final RestoreAbort abort;
    private final Runnable release;
    private final Consumer<BackupSteps.Step> taking;
    private final Deque<BackupSteps.Step> steps = new ArrayDeque<>();
    private Optional<RestoreSource<R>> source = Optional.empty();

    /**
     * @param opening opens the source; an abort does not call it, and so needs no place
     * @param release tries to end the hold on the backup
     * @param taking runs a step, and throws its failure in the form that the runner's caller expects
     */
    RestoreProcedure(
            Supplier<? extends RestoreSource<R>> opening,
            RestoreAbort abort,
            Runnable release,
            Consumer<BackupSteps.Step> taking) {
        this.taking = taking;
        this.release = release;
        this.opening = opening;
        this.abort = abort;
    }

    /** Runs the whole restore in the calling thread. A failure to read or write is thrown as a {@link BackupException}. */
    static <R> R run(RestoreSource<R> source, RestoreAbort abort) {
        Consumer<BackupSteps.Step> taking = step -> {
            try {
                step.run();
            } catch (IOException e) {
                throw new BackupException(BackupException.Reason.FAILED, source.describe(e), e);
            }
        };
        return LocalRun.run(new RestoreProcedure<>(() -> source, abort, () -> {}, taking), line -> {});
    }

    @Override
    public NextStep<R> next(long nowNanos) {
        if (source.isEmpty()) {
            taking.accept(this::plan);
        }
        if (steps.isEmpty()) {
            return new NextStep.Done<>(source.orElseThrow().result());
        }
        return new NextStep.Act<>("", () -> taking.accept(steps.remove()));
    }

    /** Each shard elects its leader while the next ones are loaded, and none is promoted before all are loaded. */
    private void plan() {
        RestoreSource<R> opened = opening.get();
        RestoreSource.Plan plan = opened.plan();
        steps.addAll(plan.before());
        plan.shards().forEach(shard -> steps.add(shard::reserve));
        plan.shards().stream()
                .sorted(Comparator.comparing(RestoreSource.Shard::opensByItself))
                .forEach(shard -> steps.add(shard::load));
        plan.shards().forEach(shard -> steps.add(shard::open));
        steps.addAll(plan.after());
        source = Optional.of(opened);
    }

    @Override
    public NextStep<R> nextOfAbort(long nowNanos) {
        NextStep<R> step = abort.next();
        if (step instanceof NextStep.Undone<R>) {
            release.run();
        }
        return step;
    }
}
