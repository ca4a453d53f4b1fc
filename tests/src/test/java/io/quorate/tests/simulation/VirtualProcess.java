package io.quorate.tests.simulation;

import java.util.ArrayDeque;
import java.util.Queue;

/** A process that can be paused and can crash. A pause holds its tasks back, and a crash discards them. It begins stopped. */
public final class VirtualProcess {
    private final Simulator simulator;
    private final Queue<Runnable> held = new ArrayDeque<>();
    private int crashes;
    private boolean up;
    private boolean paused;

    public VirtualProcess(Simulator simulator) {
        this.simulator = simulator;
    }

    public boolean isUp() {
        return up;
    }

    /** Returns true if the process is up and not paused. */
    public boolean isRunning() {
        return up && !paused;
    }

    public void start() {
        up = true;
    }

    public void crash() {
        up = false;
        paused = false;
        crashes++;
        held.clear();
    }

    public void pause() {
        paused = up;
    }

    /** Ends a pause, and runs the held tasks in their order. */
    public void resume() {
        paused = false;
        while (!paused && !held.isEmpty()) {
            held.remove().run();
        }
    }

    /** Runs a task from outside, such as the arrival of a message: now, after the pause, or not at all if the process is down. */
    public void run(Runnable task) {
        if (paused) {
            held.add(task);
        } else if (up) {
            task.run();
        }
    }

    /** Sets a timer, which does not survive a crash. */
    public void after(long delayMillis, Runnable task) {
        int crashesBefore = crashes;
        if (up) {
            simulator.after(delayMillis, () -> {
                if (crashes == crashesBefore) {
                    run(task);
                }
            });
        }
    }
}
