package io.quorate.cli.command.recovery;

import io.quorate.cli.command.support.Confirmation;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.Following;
import io.quorate.cli.command.support.OnOneShard;
import io.quorate.failover.operations.handover.HandOverReport;
import io.quorate.failover.procedure.CallerRun;
import io.quorate.failover.procedure.OperationStatus.Result;
import io.quorate.failover.procedure.Submission;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.service.AdminException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What a split and a switchover have in common. */
abstract class HandOverCommand extends OnOneShard implements Runnable {
    @Option(
            names = "--max-pause",
            paramLabel = "TIME",
            defaultValue = "10s",
            converter = Converters.Time.class,
            description =
                    "How long to wait for the last entries before the shard takes writes again. Default: ${DEFAULT-VALUE}")
    private Duration maxPause;

    @Option(names = "--abort", description = "Undo a running or unfinished one, if that is still possible.")
    private boolean abort;

    @Option(names = "--yes", description = "Do not ask before writes are stopped.")
    private boolean confirmed;

    @Mixin
    private Following following;

    long maxPauseMillis() {
        return maxPause.toMillis();
    }

    final boolean aborts() {
        return abort;
    }

    /** Asks, unless the command only aborts. */
    void confirm(String consequence) {
        if (!abort) {
            Confirmation.of(output()).require(confirmed, consequence);
        }
    }

    /**
     * Lets the cluster run the operation and follows it. Where the cluster cannot, this process runs it.
     *
     * @param obstacle why the cluster must not start it for this caller
     * @return what prints the outcome
     */
    Runnable execute(
            ClusterAdmin admin, String kind, Record options, Optional<AdminException> obstacle, InThisProcess own) {
        Function<Result, Runnable> printer = result -> abort ? printerOfAbort(result.message()) : printerOf(result);
        return following
                .run(
                        admin,
                        output(),
                        new Following.Request(kind, options, abort, obstacle, Map.of("shard", shard())),
                        printer,
                        () -> printer.apply(CallerRun.run(
                                admin,
                                Submission.of(kind, options, abort, Duration.ZERO, false),
                                output()::progress,
                                abort ? own.abort().andThen(Result::of) : own.run(),
                                result -> result)))
                .orElse(() -> {});
    }

    /** The same operation with the caller's own connections, given the consumer of its progress. */
    record InThisProcess(Function<Consumer<String>, Result> run, Function<Consumer<String>, String> abort) {}

    private Runnable printerOfAbort(String outcome) {
        return () -> printResult(Map.of("shard", shard(), "outcome", outcome), outcome);
    }

    private Runnable printerOf(Result result) {
        return () -> {
            result.notes().forEach(output()::note);
            printResult(
                    new HandOverReport(shard(), result.shards(), result.pauseMillis(), result.notes()),
                    result.message()
                            + result.pauseMillis()
                                    .map(millis -> "; writes paused for " + millis + " ms")
                                    .orElse(""));
        };
    }
}
