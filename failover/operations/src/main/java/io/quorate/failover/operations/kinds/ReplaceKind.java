package io.quorate.failover.operations.kinds;

import io.quorate.failover.operations.ReplaceOptions;
import io.quorate.failover.procedure.OperationStatus.Result;
import io.quorate.failover.procedure.Procedure;
import io.quorate.failover.procedure.ProcedureKind;
import io.quorate.failover.procedure.Submission;
import io.quorate.statemachine.node.EvacuationSteps;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Gives a new node the place of an old one. */
public final class ReplaceKind implements ProcedureKind<ReplaceOptions> {
    @Override
    public String name() {
        return ReplaceOptions.KIND;
    }

    @Override
    public Class<ReplaceOptions> arguments() {
        return ReplaceOptions.class;
    }

    @Override
    public String subject(ReplaceOptions options) {
        return EvacuationProcedure.subject(options.node());
    }

    @Override
    public List<String> locks(ReplaceOptions options) {
        return List.of(subject(options));
    }

    @Override
    public boolean isRepetition(ReplaceOptions running, ReplaceOptions wanted) {
        return running.equals(wanted);
    }

    @Override
    public Procedure<Result> open(ReplaceOptions options, Submission request, Connections connections) {
        return EvacuationProcedure.open(
                new EvacuationSteps.Order(options.node(), Optional.of(options.address()), Set.of(), Set.of(), false),
                connections);
    }
}
