package io.quorate.failover.procedure;

import java.util.function.Function;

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

    /** Returns the same step with a converted result. */
    default <T> NextStep<T> map(Function<R, T> result) {
        if (this instanceof Act<R> act) {
            return new Act<>(act.progress(), act.change());
        }
        if (this instanceof Wait<R> wait) {
            return new Wait<>(wait.progress(), wait.nanos());
        }
        if (this instanceof Done<R> done) {
            return new Done<>(result.apply(done.result()));
        }
        if (this instanceof Undone<R> undone) {
            return new Undone<>(undone.message());
        }
        throw new AssertionError("unhandled: " + this);
    }
}
