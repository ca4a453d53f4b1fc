package io.quorate.failover.operations.kinds;

import io.quorate.failover.procedure.NextStep;
import io.quorate.failover.procedure.OperationStatus.Result;
import io.quorate.failover.procedure.Procedure;
import java.util.List;
import java.util.function.Function;

/** A procedure whose report becomes the result that the runner stores. It says when its checks have passed, for {@code --detach}. */
public final class Reported<R> implements Procedure<Result> {
    private final Procedure<R> steps;
    private final Function<R, Result> result;
    private final String beginning;
    private int calls;

    /** @param steps makes its checks by the end of its first step */
    public Reported(Procedure<R> steps, String beginning, Function<R, Result> result) {
        this.steps = steps;
        this.beginning = beginning;
        this.result = result;
    }

    @Override
    public NextStep<Result> next(long nowNanos) {
        calls = Math.min(calls + 1, 3);
        return calls == 2
                ? new NextStep.Wait<>(beginning, 0)
                : steps.next(nowNanos).map(result);
    }

    @Override
    public NextStep<Result> nextOfAbort(long nowNanos) {
        return steps.nextOfAbort(nowNanos).map(result);
    }

    /** Returns the result of an operation that ends with whatever it could do. */
    public static Result result(String complete, List<String> problems, Record report) {
        return Result.of(
                problems.isEmpty() ? complete : "not finished; repeat it when these problems are solved",
                problems,
                report);
    }
}
