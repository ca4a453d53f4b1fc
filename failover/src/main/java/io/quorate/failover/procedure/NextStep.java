package io.quorate.failover.procedure;

/** What a {@link Procedure} does next. A progress line may be empty. */
public sealed interface NextStep<R> {
    /** Changes the cluster. The change may be lost, repeated, or made late by a runner that has been replaced. */
    record Act<R>(String progress, Runnable change) implements NextStep<R> {}

    /** Asks again after the given time. */
    record Wait<R>(String progress, long nanos) implements NextStep<R> {}

    /** The operation is complete. */
    record Done<R>(R result) implements NextStep<R> {}

    /** The operation is undone. */
    record Undone<R>(String message) implements NextStep<R> {}
}
