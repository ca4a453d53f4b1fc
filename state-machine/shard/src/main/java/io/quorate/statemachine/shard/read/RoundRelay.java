package io.quorate.statemachine.shard.read;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Moves the result of a round of reads to a thread on which its callers may block. An engine confirms a round on a thread that also
 * receives the acknowledgements of writes. All callers of one round share one task. Thread-safe.
 */
final class RoundRelay {
    private final Executor executor;

    // Guarded by this.
    private CompletableFuture<Long> lastRound = new CompletableFuture<>();
    private CompletableFuture<Long> lastRelayed = new CompletableFuture<>();

    RoundRelay(Executor executor) {
        this.executor = executor;
    }

    /** Returns a future that ends as the round does. */
    CompletableFuture<Long> of(CompletableFuture<Long> round) {
        if (round.isDone()) {
            return round;
        }
        CompletableFuture<Long> relayed;
        synchronized (this) {
            if (round == lastRound) {
                return lastRelayed;
            }
            relayed = new CompletableFuture<>();
            lastRound = round;
            lastRelayed = relayed;
        }
        round.whenComplete((index, failure) -> run(() -> {
            if (failure == null) {
                relayed.complete(index);
            } else {
                relayed.completeExceptionally(failure);
            }
        }));
        return relayed;
    }

    private void run(Runnable completion) {
        try {
            executor.execute(completion);
        } catch (RejectedExecutionException nodeIsClosing) {
            completion.run();
        }
    }
}
