package io.quorate.wal.engine;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Runs a task often while it has deadlines to watch, and rarely otherwise. The rare runs of all tickers fall on the same instants, so
 * that their thread wakes once for all. They also bound the delay of a deadline whose {@link #wake} was missed. Thread-safe.
 */
public final class Ticker {
    private static final long LONGEST_IDLE_MILLIS = 100;
    private static final int IDLE_TICKS_PER_TIMEOUT = 15;
    private static final long ORIGIN_NANOS = System.nanoTime();

    private final ScheduledExecutorService timer;
    private final long busyMillis;
    private final long idleMillis;
    private final AtomicBoolean asleep = new AtomicBoolean();

    private volatile boolean woken;
    private volatile BooleanSupplier task = () -> false;
    private volatile Consumer<Throwable> failed = failure -> {};

    /** Owned by the timer's thread. */
    private Future<?> next = CompletableFuture.completedFuture(null);

    /**
     * @param timer has one thread
     * @param busyMillis the delay between runs while there is work
     * @param timeoutMillis the election timeout, of which the delay without work is a small part
     */
    public Ticker(ScheduledExecutorService timer, long busyMillis, long timeoutMillis) {
        this.timer = timer;
        this.busyMillis = busyMillis;
        this.idleMillis = Math.max(busyMillis, Math.min(LONGEST_IDLE_MILLIS, timeoutMillis / IDLE_TICKS_PER_TIMEOUT));
    }

    /** Returns the time until the next multiple of a period that is at least half a period away. */
    public static long nanosToSharedInstant(long periodMillis) {
        long period = TimeUnit.MILLISECONDS.toNanos(periodMillis);
        long left = period - Math.floorMod(System.nanoTime() - ORIGIN_NANOS, period);
        return left < period / 2 ? left + period : left;
    }

    /**
     * Begins to run the task, until the timer is shut down.
     *
     * @param work returns true while it has deadlines to watch
     * @param onFailure gets what a run throws; the runs continue
     */
    public void start(BooleanSupplier work, Consumer<Throwable> onFailure) {
        task = work;
        failed = onFailure;
        timer.execute(this::runSoon);
    }

    /** Returns the longest delay between two runs. */
    public long longestMillis() {
        return idleMillis > busyMillis ? idleMillis * 3 / 2 : busyMillis;
    }

    /** Says that there may be a new deadline. While the task is busy, this costs two volatile reads. */
    public void wake() {
        if (!woken) {
            woken = true;
        }
        if (asleep.get() && asleep.compareAndSet(true, false)) {
            try {
                timer.execute(this::runSoon);
            } catch (RejectedExecutionException stopped) {
                return; // The owner fails what still waits.
            }
        }
    }

    private void runSoon() {
        asleep.set(false);
        runIn(TimeUnit.MILLISECONDS.toNanos(busyMillis));
    }

    private void run() {
        asleep.set(false);
        boolean busy = woken;
        woken = false;
        try {
            busy |= task.getAsBoolean();
        } catch (RuntimeException | Error e) {
            busy = true;
            if (!timer.isShutdown()) {
                failed.accept(e);
            }
        } finally {
            scheduleAfterRun(busy);
        }
    }

    /** A caller of {@link #wake} writes one flag and reads the other in the opposite order, so one of the two threads sees both. */
    private void scheduleAfterRun(boolean busy) {
        asleep.set(!busy && idleMillis > busyMillis);
        if (!asleep.get() || woken) {
            runSoon();
        } else {
            runIn(nanosToSharedInstant(idleMillis));
        }
    }

    private void runIn(long nanos) {
        next.cancel(false);
        try {
            next = timer.schedule(this::run, nanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException stopped) {
            asleep.set(false);
        }
    }
}
