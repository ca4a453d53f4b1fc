package io.quorate.paxos.engine;

import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * The time that replicas see. It slows down while their event loops are more than a tick behind. Otherwise an overloaded node would
 * repeat requests and depose leaders whose answers are in its own queue, and that work would keep it overloaded. Only liveness depends on
 * this time. Thread-safe.
 */
final class ReplicaClock {
    /** No timeout takes more than this many times as long. */
    private static final int SLOWDOWN = 4;

    private final LongSupplier realMillis;
    private final Executor loops;
    private boolean tickQueued;
    private boolean slow;
    private long slowSince;
    private long skippedMillis;

    /** @param loops runs tasks in the order of their arrival */
    ReplicaClock(LongSupplier realMillis, Executor loops) {
        this.realMillis = realMillis;
        this.loops = loops;
    }

    /** Returns milliseconds that never fall. */
    synchronized long now() {
        return at(realMillis.getAsLong());
    }

    private long at(long real) {
        return (slow ? slowSince + (real - slowSince) / SLOWDOWN : real) - skippedMillis;
    }

    /** Has the loops run a tick, or slows the clock if the last one still waits for them. */
    void tick(Runnable replicas) {
        if (!mayQueueTick()) {
            return;
        }
        try {
            loops.execute(() -> {
                resume();
                replicas.run();
            });
        } catch (RuntimeException | Error e) {
            resume();
            throw e;
        }
    }

    private synchronized boolean mayQueueTick() {
        if (!tickQueued) {
            tickQueued = true;
            return true;
        }
        if (!slow) {
            slowSince = realMillis.getAsLong();
            slow = true;
        }
        return false;
    }

    private synchronized void resume() {
        long real = realMillis.getAsLong();
        skippedMillis = real - at(real);
        slow = false;
        tickQueued = false;
    }
}
