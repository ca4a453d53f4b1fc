package io.quorate.failover;

import io.quorate.failover.operations.RebalanceOptions;
import io.quorate.failover.operations.kinds.Reported;
import io.quorate.failover.procedure.OperationStatus.Result;
import io.quorate.failover.procedure.Procedure;
import io.quorate.failover.procedure.ProcedureKind;
import io.quorate.failover.procedure.Submission;
import java.util.List;

/** Runs a {@link RebalanceRun}. It takes no lock, because the planner decides each move, and only one runs at a time. */
public final class RebalanceKind implements ProcedureKind<RebalanceOptions> {
    @Override
    public String name() {
        return RebalanceOptions.KIND;
    }

    @Override
    public Class<RebalanceOptions> arguments() {
        return RebalanceOptions.class;
    }

    @Override
    public String subject(RebalanceOptions options) {
        return "all shards";
    }

    @Override
    public List<String> locks(RebalanceOptions options) {
        return List.of();
    }

    @Override
    public boolean isRepetition(RebalanceOptions running, RebalanceOptions wanted) {
        return running.equals(wanted);
    }

    @Override
    public Procedure<Result> open(RebalanceOptions options, Submission request, Connections connections) {
        return new Reported<>(
                new RebalanceRun(connections.here(), connections.memo(), connections::progress),
                "balancing the nodes",
                report -> Reported.result(
                        "the nodes are as balanced as their zones and roles allow", report.problems(), report));
    }
}
