package io.quorate.failover.operations.kinds;

import io.quorate.failover.operations.DrainOptions;
import io.quorate.failover.procedure.OperationStatus.Result;
import io.quorate.failover.procedure.Procedure;
import io.quorate.failover.procedure.ProcedureKind;
import io.quorate.failover.procedure.Submission;
import io.quorate.failover.procedure.calls.PolicyCalls;
import io.quorate.failover.procedure.calls.StoredPolicy;
import io.quorate.statemachine.node.EvacuationSteps;
import java.util.List;
import java.util.Optional;

/** Spreads the replicas and chunks of a node over the others. */
public final class DrainKind implements ProcedureKind<DrainOptions> {
    @Override
    public String name() {
        return DrainOptions.KIND;
    }

    @Override
    public Class<DrainOptions> arguments() {
        return DrainOptions.class;
    }

    @Override
    public String subject(DrainOptions options) {
        return EvacuationProcedure.subject(options.node());
    }

    @Override
    public List<String> locks(DrainOptions options) {
        return List.of(subject(options));
    }

    @Override
    public boolean isRepetition(DrainOptions running, DrainOptions wanted) {
        return running.equals(wanted);
    }

    @Override
    public Procedure<Result> open(DrainOptions options, Submission request, Connections connections) {
        StoredPolicy policy = new PolicyCalls(connections.here()).current();
        return EvacuationProcedure.open(
                new EvacuationSteps.Order(
                        options.node(), Optional.empty(), policy.spares(), policy.maintenance(), false),
                connections);
    }
}
