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
        return switch (this) {
            case Act<R> act -> new Act<>(act.progress(), act.change());
            case Wait<R> wait -> new Wait<>(wait.progress(), wait.nanos());
            case Done<R> done -> new Done<>(result.apply(done.result()));
            case Undone<R> undone -> new Undone<>(undone.message());
        };
    }
}
