package io.quorate.failover.operations.kinds;

import io.quorate.failover.operations.SplitOptions;
import io.quorate.failover.operations.handover.HandOverReport;
import io.quorate.failover.operations.handover.ShardSplit;
import io.quorate.failover.procedure.OperationStatus.Result;
import io.quorate.failover.procedure.Procedure;
import io.quorate.failover.procedure.ProcedureKind;
import io.quorate.failover.procedure.Submission;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Runs a {@link ShardSplit}. */
public final class SplitKind implements ProcedureKind<SplitOptions> {
    public static ShardSplit.Request request(SplitOptions options) {
        return new ShardSplit.Request(
                options.halves(), options.boundary(), options.archives(), Duration.ofMillis(options.maxPauseMillis()));
    }

    public static Result result(HandOverReport report) {
        return new Result(
                "shard " + report.shard() + " is split into "
                        + report.successors().get(0) + " and "
                        + report.successors().get(1),
                report.successors(),
                report.pauseMillis(),
                report.notes());
    }

    @Override
    public String name() {
        return SplitOptions.KIND;
    }

    @Override
    public Class<SplitOptions> arguments() {
        return SplitOptions.class;
    }

    @Override
    public String subject(SplitOptions options) {
        return options.shard().value();
    }

    @Override
    public List<String> locks(SplitOptions options) {
        return Stream.concat(Stream.of(subject(options)), halves(options).stream())
                .map(shard -> "shard " + shard)
                .toList();
    }

    private static List<String> halves(SplitOptions options) {
        return options.halves().isEmpty()
                ? List.of(options.shard() + "-a", options.shard() + "-b")
                : options.halves().stream().map(Object::toString).toList();
    }

    @Override
    public boolean isRepetition(SplitOptions running, SplitOptions wanted) {
        return (wanted.halves().isEmpty() || halves(wanted).equals(halves(running)))
                && (wanted.boundary().isEmpty() || wanted.boundary().equals(running.boundary()))
                && (wanted.archives().isEmpty() || wanted.archives().equals(running.archives()));
    }

    @Override
    public Procedure<Result> open(SplitOptions options, Submission request, Connections connections) {
        return procedure(new ShardSplit(connections.here(), options.shard(), connections::progress), options, request);
    }

    public static Procedure<Result> procedure(ShardSplit split, SplitOptions options, Submission request) {
        return new HandOverProcedure(
                split.procedure(request(options)), SplitKind::result, () -> !request.abort() && split.isComplete());
    }
}
