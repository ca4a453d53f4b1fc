package io.quorate.wal.resource;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Runs each task on a daemon thread of its own, for occasional work that has no pool. The JDK's common pool is not suitable: on two cores it
 * has one thread, which the embedding program may block.
 */
public final class TaskThreads {
    /** Starts each task at once. */
    public static final Executor AT_ONCE =
            task -> Thread.ofPlatform().name("quorate-task").daemon().start(task);

    private TaskThreads() {}

    /** Returns an executor that starts each task after a delay, or at once if that is not positive. */
    public static Executor after(Duration delay) {
        return CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, AT_ONCE);
    }
}
