package io.quorate.failover.operations.kinds;

import io.quorate.failover.operations.handover.HandOverReport;
import io.quorate.failover.procedure.NextStep;
import io.quorate.failover.procedure.OperationStatus.Result;
import io.quorate.failover.procedure.Procedure;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** A split or a switchover with the result that the runner stores. */
final class HandOverProcedure implements Procedure<Result> {
    private final Procedure<HandOverReport> steps;
    private final Function<HandOverReport, Result> result;
    private final BooleanSupplier complete;
    private boolean checked;

    /** @param complete whether this operation has made its last change. An abort would then find nothing to undo, and succeed */
    HandOverProcedure(
            Procedure<HandOverReport> steps, Function<HandOverReport, Result> result, BooleanSupplier complete) {
        this.steps = steps;
        this.result = result;
        this.complete = complete;
    }

    @Override
    public NextStep<Result> next(long nowNanos) {
        return steps.next(nowNanos).map(result);
    }

    @Override
    public NextStep<Result> nextOfAbort(long nowNanos) {
        if (checked) {
            return steps.nextOfAbort(nowNanos).map(result);
        }
        if (complete.getAsBoolean()) {
            throw new AdminException(AdminError.REFUSED, "the writes have been handed over, and that cannot be undone");
        }
        checked = true;
        return new NextStep.Wait<>("", 0);
    }
}
