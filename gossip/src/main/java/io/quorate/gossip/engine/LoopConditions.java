package io.quorate.gossip.engine;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Callers that wait until something holds. The event loop owns it, and the admission of the callers bounds it. */
final class LoopConditions {
    private record Waiter(
            BooleanSupplier holds,
            long deadlineNanos,
            Supplier<RuntimeException> late,
            CompletableFuture<Void> future) {}

    private final List<Waiter> waiters = new ArrayList<>();

    void add(BooleanSupplier holds, Duration timeout, Supplier<RuntimeException> late, CompletableFuture<Void> future) {
        waiters.add(new Waiter(holds, System.nanoTime() + timeout.toNanos(), late, future));
    }

    void check(long nowNanos) {
        waiters.removeIf(waiter -> {
            if (waiter.holds().getAsBoolean()) {
                waiter.future().complete(null);
            } else if (waiter.deadlineNanos() - nowNanos <= 0) {
                waiter.future().completeExceptionally(waiter.late().get());
            }
            return waiter.future().isDone();
        });
    }

    void failAll(RuntimeException cause) {
        waiters.forEach(waiter -> waiter.future().completeExceptionally(cause));
        waiters.clear();
    }
}
