package io.quorate.wal.engine;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongSupplier;

/**
 * A clock that stands still while this process is paused or starved, so that the process does not take that time for the silence of
 * others. A timer calls {@link #tick}, and time stops as soon as a tick is overdue. The first thread that runs after a pause therefore
 * already sees it, even before the timer. Only liveness depends on this clock. Thread-safe.
 */
public final class RunningClock {
    /** How late a tick may be before time stops. */
    private static final long SLACK_MILLIS = 100;

    /** A pause, at the running time at which it happened. */
    private record Pause(long atMillis, long lengthMillis) {}

    private final LongSupplier realMillis;

    private final long memoryMillis;
    private final Deque<Pause> recent = new ArrayDeque<>();
    private long maxStepMillis;
    private long recentMillis;
    private long realAtTick;
    private long runningAtTick;

    /**
     * @param realMillis a time that never falls
     * @param tickMillis the timer's period
     * @param memoryMillis for how much running time {@link #recentPauseMillis} remembers a pause
     */
    public RunningClock(LongSupplier realMillis, long tickMillis, long memoryMillis) {
        this.realMillis = realMillis;
        this.maxStepMillis = tickMillis + SLACK_MILLIS;
        this.memoryMillis = memoryMillis;
        this.realAtTick = realMillis.getAsLong();
    }

    /** Returns a clock on the system's monotonic time. */
    public static RunningClock system(long tickMillis, long memoryMillis) {
        long origin = System.nanoTime();
        return new RunningClock(() -> (System.nanoTime() - origin) / 1_000_000, tickMillis, memoryMillis);
    }

    public synchronized void tick() {
        long real = realMillis.getAsLong();
        long paused = overdue(real);
        runningAtTick += real - realAtTick - paused;
        realAtTick = real;
        if (paused > 0) {
            recent.add(new Pause(runningAtTick, paused));
            recentMillis += paused;
        }
        while (!recent.isEmpty() && runningAtTick - recent.peek().atMillis() > memoryMillis) {
            recentMillis -= recent.remove().lengthMillis();
        }
    }

    /** Sets the timer's period from the last {@link #tick} on. Call it right after that. */
    public synchronized void expectTickIn(long tickMillis) {
        maxStepMillis =
                Math.max(tickMillis + SLACK_MILLIS, Math.min(maxStepMillis, realMillis.getAsLong() - realAtTick));
    }

    /** Returns for how long the process has run since this clock was created. */
    public synchronized long millis() {
        return runningAtTick + Math.min(maxStepMillis, realMillis.getAsLong() - realAtTick);
    }

    /** Returns the total length of the pauses that this clock remembers, including one that has just ended. */
    public synchronized long recentPauseMillis() {
        return recentMillis + overdue(realMillis.getAsLong());
    }

    private long overdue(long real) {
        return Math.max(0, real - realAtTick - maxStepMillis);
    }
}
