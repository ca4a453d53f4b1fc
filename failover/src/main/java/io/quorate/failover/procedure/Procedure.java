package io.quorate.failover.procedure;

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
}
