package io.quorate.failover.procedure;

import io.quorate.statemachine.cluster.rpc.Attempts;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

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

    /** Takes all steps on the calling thread. The first failure ends it. */
    default R runHere(Consumer<String> progress) {
        Consumer<String> lines =
                line -> Optional.of(line).filter(it -> !it.isEmpty()).ifPresent(progress);
        while (true) {
            NextStep<R> step = next(System.nanoTime());
            if (step instanceof NextStep.Act<R> act) {
                lines.accept(act.progress());
                act.change().run();
            } else if (step instanceof NextStep.Wait<R> wait) {
                lines.accept(wait.progress());
                Attempts.rest(Duration.ofNanos(wait.nanos()), "the next step");
            } else if (step instanceof NextStep.Done<R> done) {
                return done.result();
            } else if (step instanceof NextStep.Undone<R> undone) {
                throw new IllegalStateException("undone without an abort: " + undone.message());
            } else {
                throw new AssertionError("unhandled: " + step);
            }
        }
    }
}
