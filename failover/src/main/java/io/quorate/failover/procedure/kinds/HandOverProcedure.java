package io.quorate.failover.procedure.kinds;

import io.quorate.failover.handover.HandOverReport;
import io.quorate.failover.procedure.NextStep;
import io.quorate.failover.procedure.OperationStatus.Result;
import io.quorate.failover.procedure.Procedure;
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
        return convert(steps.next(nowNanos));
    }

    @Override
    public NextStep<Result> nextOfAbort(long nowNanos) {
        if (checked) {
            return convert(steps.nextOfAbort(nowNanos));
        }
        if (complete.getAsBoolean()) {
            throw new AdminException("REFUSED", "the writes have been handed over, and that cannot be undone");
        }
        checked = true;
        return new NextStep.Wait<>("", 0);
    }

    private NextStep<Result> convert(NextStep<HandOverReport> step) {
        if (step instanceof NextStep.Act<HandOverReport> act) {
            return new NextStep.Act<>(act.progress(), act.change());
        }
        if (step instanceof NextStep.Wait<HandOverReport> wait) {
            return new NextStep.Wait<>(wait.progress(), wait.nanos());
        }
        if (step instanceof NextStep.Done<HandOverReport> done) {
            return new NextStep.Done<>(result.apply(done.result()));
        }
        if (step instanceof NextStep.Undone<HandOverReport> undone) {
            return new NextStep.Undone<>(undone.message());
        }
        throw new AssertionError("unhandled: " + step);
    }
}
