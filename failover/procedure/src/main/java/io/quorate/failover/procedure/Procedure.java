package io.quorate.failover.procedure;

import java.util.function.Function;

/**
 * A long operation. Its progress is in the cluster, so a new instance continues wherever an earlier one stopped.
 *
 * @param <R> the result
 */
public interface Procedure<R> {
    /** Reads the cluster and decides what to do next, without changing anything. The time is that of a monotonic clock. */
    NextStep<R> next(long nowNanos);

    /** Like {@link #next}, but undoes the operation. It is refused after the operation's point of no return. */
    NextStep<R> nextOfAbort(long nowNanos);

    /** Hears that its caller was interrupted during a wait. It throws the failure, unless it has steps to take first. */
    default void recover(RuntimeException failure) {
        throw failure;
    }

    /** Returns the same steps with a converted result. */
    default <T> Procedure<T> map(Function<R, T> result) {
        Procedure<R> steps = this;
        return new Procedure<>() {
            @Override
            public NextStep<T> next(long nowNanos) {
                return steps.next(nowNanos).map(result);
            }

            @Override
            public NextStep<T> nextOfAbort(long nowNanos) {
                return steps.nextOfAbort(nowNanos).map(result);
            }

            @Override
            public void recover(RuntimeException failure) {
                steps.recover(failure);
            }
        };
    }
}
