package io.quorate.failover.procedure;

import io.quorate.failover.procedure.OperationStatus.Result;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.service.AdminException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Runs a procedure on the calling thread: it gives a {@link ProcedureRunner} an intent in memory. The first failure ends the run and is
 * thrown as it is, because the caller is there to repeat the operation. That includes a failure of the consumer of the progress, after which
 * no step is taken.
 */
public final class LocalRun<R> implements ProcedureRunner.Store, ProcedureRunner.Procedures {
    private final Procedure<R> procedure;
    private final Consumer<String> progress;
    private Intent intent;
    private Optional<R> result = Optional.empty();
    private Optional<RuntimeException> failure = Optional.empty();

    private LocalRun(Procedure<R> procedure, boolean abort, Consumer<String> progress) {
        this.procedure = procedure;
        this.progress = progress;
        Submission request = Submission.of("local", AdminOperation.EMPTY, abort, Duration.ZERO, false);
        this.intent = Intent.of(0, request, "", List.of(), 0);
    }

    /** Takes all steps of a procedure, and returns its result. */
    public static <R> R run(Procedure<R> procedure, Consumer<String> progress) {
        LocalRun<R> run = new LocalRun<>(procedure, false, progress);
        Result end = run.toTheEnd();
        return run.result.orElseThrow(() -> new IllegalStateException("undone without an abort: " + end.message()));
    }

    /** Undoes a procedure, and says what it did. */
    public static String abort(Procedure<?> procedure, Consumer<String> progress) {
        return new LocalRun<>(procedure, true, progress).toTheEnd().message();
    }

    private Result toTheEnd() {
        try (ProcedureRunner runner = new ProcedureRunner("caller", this, ProcedureRunner.Time.REAL, this)) {
            for (OptionalLong pause = runner.step(); pause.isPresent() && failure.isEmpty(); pause = runner.step()) {
                try {
                    Attempts.rest(Duration.ofNanos(pause.getAsLong()), "the next step");
                } catch (AdminException interrupted) {
                    procedure.recover(interrupted);
                }
            }
        }
        if (failure.isPresent()) {
            throw failure.get();
        }
        return intent.status().result().orElseThrow();
    }

    @Override
    public Intent peek() {
        return intent;
    }

    @Override
    public Intent update(UnaryOperator<Intent> change) {
        long shown = intent.status().progressCount();
        intent = change.apply(intent);
        try {
            Intent.linesAfter(intent.status(), shown).forEach(progress);
        } catch (RuntimeException e) {
            failure = Optional.of(e);
            intent = intent.ended(OperationStatus.State.FAILED, Result.of(e.toString()), 0);
        }
        return intent;
    }

    @Override
    public Procedure<Result> open(Intent opened, Consumer<String> runnersProgress) {
        return procedure.map(value -> {
            result = Optional.of(value);
            return Result.of("");
        });
    }

    @Override
    public void failed(RuntimeException cause) {
        failure = Optional.of(cause);
    }

    @Override
    public boolean mayHaveChanged() {
        return false;
    }

    @Override
    public void release() {
        // The caller owns the procedure's connections.
    }
}
