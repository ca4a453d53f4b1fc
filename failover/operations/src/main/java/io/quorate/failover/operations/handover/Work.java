package io.quorate.failover.operations.handover;

import io.quorate.failover.procedure.NextStep;
import io.quorate.statemachine.service.AdminException;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * What remains of a procedure, as a value that a {@link Script} turns into steps. A method that returns work only describes it. It reads
 * the cluster inside {@link #read} and changes it inside {@link #change}, so the calls happen in the order in which they are listed.
 */
sealed interface Work {
    Work NOTHING = all();

    long SHORTEST_POLL_NANOS = 50_000_000;
    long LONGEST_POLL_NANOS = 1_000_000_000;

    /** Changes the cluster. */
    record Change(String progress, Runnable call) implements Work {}

    /** Reads the cluster, and decides what follows. */
    record Read(Supplier<Work> decision) implements Work {}

    /** Decides from the present time, without a call. */
    record Timed(LongFunction<Work> decision) implements Work {}

    /** Hands a wait or the outcome to the runner. */
    record Yield(NextStep<HandOverReport> step) implements Work {
        boolean isOutcome() {
            return !(step instanceof NextStep.Wait);
        }
    }

    /** Does the parts in order. */
    record All(List<Work> parts) implements Work {}

    /** Is skipped, unless the work before it fails in this way. Then it replaces the rest of that work. */
    record Recovery(Class<? extends RuntimeException> failure, Function<RuntimeException, Work> decision)
            implements Work {}

    /** Limits a recovery to one piece of work. */
    record Attempt(Work body, Recovery recovery) implements Work {}

    static Work change(Runnable call) {
        return new Change("", call);
    }

    static Work change(String progress, Runnable call) {
        return new Change(progress, call);
    }

    static Work read(Supplier<Work> decision) {
        return new Read(decision);
    }

    /** Reads the cluster, and objects by throwing. */
    static Work check(Runnable check) {
        return read(() -> {
            check.run();
            return NOTHING;
        });
    }

    static Work fail(AdminException failure) {
        return read(() -> {
            throw failure;
        });
    }

    static Work timed(LongFunction<Work> decision) {
        return new Timed(decision);
    }

    /** Reports that a stage begins. It is an act, because a runner may leave out the lines of waits. */
    static Work say(String progress) {
        return new Change(progress, () -> {});
    }

    /** As {@link #say}, but takes no step of its own if a single change follows. */
    static Work say(String progress, Work then) {
        return then instanceof Change change ? new Change(progress, change.call()) : all(say(progress), then);
    }

    static Work waiting(String progress) {
        return new Yield(new NextStep.Wait<>(progress, 0));
    }

    static Work pause(long nanos) {
        return new Yield(new NextStep.Wait<>("", nanos));
    }

    static Work done(HandOverReport report) {
        return new Yield(new NextStep.Done<>(report));
    }

    static Work undone(String message) {
        return new Yield(new NextStep.Undone<>(message));
    }

    static Work all(Work... parts) {
        return new All(List.of(parts));
    }

    /** Decides about each item only when the work for the one before it is done. */
    static <T> Work each(Collection<T> items, Function<T, Work> decision) {
        return new All(
                items.stream().map(item -> read(() -> decision.apply(item))).toList());
    }

    static <E extends RuntimeException> Work attempt(Work body, Class<E> failure, Function<E, Work> recovery) {
        return new Attempt(body, new Recovery(failure, e -> recovery.apply(failure.cast(e))));
    }

    /** Reads until the result is as wanted or the time is over, and continues with the last result. */
    static <T> Work poll(long nanos, Supplier<T> reading, Predicate<T> wanted, Function<T, Work> then) {
        return timed(now -> pollUntil(now + nanos, at -> reading.get(), wanted, then));
    }

    /** As {@link #poll}, with a fixed deadline and a reading that is given the time. */
    static <T> Work pollUntil(long deadline, LongFunction<T> reading, Predicate<T> wanted, Function<T, Work> then) {
        return timed(began -> pollSince(began, deadline, reading, wanted, then));
    }

    private static <T> Work pollSince(
            long began, long deadline, LongFunction<T> reading, Predicate<T> wanted, Function<T, Work> then) {
        return timed(now -> read(() -> {
            T result = reading.apply(now);
            long interval = Math.max(SHORTEST_POLL_NANOS, Math.min(LONGEST_POLL_NANOS, (now - began) / 8));
            return wanted.test(result) || now - deadline >= 0
                    ? then.apply(result)
                    : all(pause(interval), pollSince(began, deadline, reading, wanted, then));
        }));
    }
}
