package io.quorate.failover.backup;

import io.quorate.failover.procedure.NextStep;
import io.quorate.failover.procedure.OperationStatus.Result;
import io.quorate.failover.procedure.Procedure;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Supplier;

/** Takes the steps of a {@link BackupRestore}. A new instance plans again from the marks in the metadata. */
final class RestoreProcedure implements Procedure<Result> {
    private final Supplier<BackupRestore> opening;
    private final RestoreAbort abort;
    private final Runnable release;
    private final Deque<BackupSteps.Step> steps = new ArrayDeque<>();
    private Optional<BackupRestore> restore = Optional.empty();

    /**
     * @param opening reads the manifest; an abort does not call it, and so needs no place
     * @param release tries to end the hold on the backup
     */
    RestoreProcedure(Supplier<BackupRestore> opening, RestoreAbort abort, Runnable release) {
        this.release = release;
        this.opening = opening;
        this.abort = abort;
    }

    @Override
    public NextStep<Result> next(long nowNanos) {
        if (restore.isEmpty()) {
            BackupSteps.run(this::plan, BackupRestore::unfinished);
        }
        if (steps.isEmpty()) {
            return new NextStep.Done<>(
                    BackupSteps.resultOf(restore.orElseThrow().result(), "restored"));
        }
        return BackupSteps.act(() -> steps.remove().run(), BackupRestore::unfinished);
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
