package io.quorate.statemachine.client.concurrent;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Asks others for an index, once for all who wait: those who come during a round wait for the next, since what the running one answers may
 * be older than their question. A callback that may block must run {@link DeferredWakeups#outside}. Thread-safe.
 */
public final class SharedRounds {
    /** Beyond the time in which every question ends: a round must never stand in the way of all later ones. */
    private static final long LONGEST_ROUND_SECONDS = 5;

    /** One question. */
    private interface Round {
        /** Completes the answer, now or later. What it throws is a failure likewise. */
        void begin(CompletableFuture<Long> answer);
    }

    private final Round round;
    private final LongConsumer lasted;
    private CompletableFuture<Long> running;
    private CompletableFuture<Long> next;

    /** @param lasted hears how long each round took, in nanoseconds */
    private SharedRounds(Round round, LongConsumer lasted) {
        this.round = round;
        this.lasted = lasted;
    }

    /** Returns rounds that each ask one question. */
    public static SharedRounds of(Supplier<CompletableFuture<Long>> question, LongConsumer lasted) {
        return new SharedRounds(
                answer -> question.get().whenComplete((index, failure) -> {
                    if (failure == null) {
                        DeferredWakeups.during(() -> answer.complete(index));
                    } else {
                        answer.completeExceptionally(failure);
                    }
                }),
                lasted);
    }

    /** The answer of a round that begins after this call. Within {@link DeferredWakeups#during}, it begins after that work. */
    public CompletableFuture<Long> join() {
        CompletableFuture<Long> joined;
        synchronized (this) {
            if (next != null) {
                return next;
            }
            joined = new CompletableFuture<>();
            next = joined;
            if (running != null) {
                return joined;
            }
        }
        DeferredWakeups.wake(() -> start(next()));
        return joined;
    }

    /** Rounds that end where they are started, as those of a single voter do, follow each other in a loop and not on the stack. */
    private void start(Optional<CompletableFuture<Long>> first) {
        Optional<CompletableFuture<Long>> answer = first;
        while (answer.isPresent()) {
            answer = run(answer.get());
        }
    }

    /** Starts a round; says what to start next if it has ended already. */
    private Optional<CompletableFuture<Long>> run(CompletableFuture<Long> answer) {
        long began = System.nanoTime();
        AtomicBoolean passedOn =
                new AtomicBoolean(); // by the end of this method or of the round: the later one goes on
        answer.whenComplete((index, failure) -> {
            lasted.accept(System.nanoTime() - began);
            if (!passedOn.compareAndSet(false, true)) {
                DeferredWakeups.wake(() -> start(next()));
            }
        });
        answer.orTimeout(LONGEST_ROUND_SECONDS, TimeUnit.SECONDS);
        try {
            round.begin(answer);
        } catch (RuntimeException e) {
            answer.completeExceptionally(e);
        }
        return passedOn.compareAndSet(false, true) ? Optional.empty() : next();
    }

    private synchronized Optional<CompletableFuture<Long>> next() {
        running = next;
        next = null;
        return Optional.ofNullable(running);
    }
}
