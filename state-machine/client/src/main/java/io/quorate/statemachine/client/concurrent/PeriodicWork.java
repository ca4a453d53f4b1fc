package io.quorate.statemachine.client.concurrent;

import io.quorate.wal.engine.Ticker;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Work that is done again and again for as long as its executor lives, whatever a single run ends with. An executor drops what throws
 * without a word, errors included: a node that was short of memory for a moment would never look at a deadline again.
 */
public final class PeriodicWork {
    private static final Logger log = LoggerFactory.getLogger(PeriodicWork.class);

    private PeriodicWork() {}

    /**
     * Does it from now on.
     *
     * @param name of the work, for the log
     * @param delay between the end of a run and the next, and before the first
     */
    public static void start(ScheduledExecutorService executor, String name, Runnable work, long delay, TimeUnit unit) {
        executor.scheduleWithFixedDelay(() -> run(executor, name, work), delay, delay, unit);
    }

    /**
     * Does the work at multiples of its period, so that a thread wakes once for all the work that is due. The delay after a run is from
     * half a period to one and a half.
     */
    public static void onSharedInstants(
            ScheduledExecutorService executor, String name, Runnable work, LongSupplier periodMillis) {
        Runnable once = () -> {
            run(executor, name, work);
            if (!executor.isShutdown()) {
                onSharedInstants(executor, name, work, periodMillis);
            }
        };
        executor.schedule(once, Ticker.nanosToSharedInstant(periodMillis.getAsLong()), TimeUnit.NANOSECONDS);
    }

    /**
     * Lets a shared timer start work that may block. It runs on a worker, and a period is skipped while the previous run lasts.
     *
     * @return what the caller cancels to stop it; a run that was already handed to a worker still happens
     */
    public static Future<?> handOff(
            ScheduledExecutorService timer, Executor workers, String name, Runnable work, long periodMillis) {
        AtomicReference<Future<?>> last = new AtomicReference<>(CompletableFuture.completedFuture(null));
        Runnable begin = () -> {
            if (last.get().isDone()) {
                last.set(CompletableFuture.runAsync(() -> run(timer, name, work), workers));
            }
        };
        return timer.scheduleWithFixedDelay(
                () -> run(timer, name, begin), periodMillis, periodMillis, TimeUnit.MILLISECONDS);
    }

    private static void run(ScheduledExecutorService timer, String name, Runnable work) {
        try {
            work.run();
        } catch (RuntimeException | Error e) {
            if (e instanceof RejectedExecutionException && timer.isShutdown()) {
                return; // The owner stopped its workers during this last run.
            }
            log.error("{} failed; it is tried again", name, e);
        }
    }
}
