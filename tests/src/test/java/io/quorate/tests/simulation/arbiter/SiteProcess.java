package io.quorate.tests.simulation.arbiter;

import io.quorate.tests.simulation.Simulator;
import java.util.concurrent.Executor;

/** A process with a monotonic clock of its own, which can be paused and restarted. */
final class SiteProcess {
    /** The three sites. */
    enum Place {
        PRIMARY,
        STANDBY,
        ARBITER
    }

    final Place site;
    private final Simulator sim;
    private final long nanosPerMilli;
    private long origin;
    private long pausedUntil;
    private int incarnation;

    SiteProcess(Simulator sim, Place site) {
        this.sim = sim;
        this.site = site;
        this.nanosPerMilli = sim.oneOf(1_000_000, 1_100_000);
        restart();
    }

    long nanoTime() {
        return origin + sim.now() * nanosPerMilli;
    }

    void pause(long millis) {
        pausedUntil = sim.now() + millis;
    }

    /** Drops the pending work, and gives the clock another origin. */
    void restart() {
        incarnation++;
        origin = sim.random().nextLong();
    }

    /** Returns what runs a task in this incarnation, as soon as the process is not paused. */
    Executor executor() {
        int owner = incarnation;
        return task -> run(owner, task);
    }

    private void run(int owner, Runnable task) {
        if (sim.now() < pausedUntil) {
            sim.after(pausedUntil - sim.now(), () -> run(owner, task));
        } else if (owner == incarnation) {
            task.run();
        }
    }

    void after(long millis, Runnable task) {
        Executor executor = executor();
        sim.after(millis, () -> executor.execute(task));
    }

    void every(long millis, Runnable task) {
        after(millis + sim.between(0, 50), () -> {
            task.run();
            every(millis, task);
        });
    }
}
