package io.quorate.statemachine.raft.compat;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.AwaitForSignal;

/**
 * What one of Ratis' threads waits for, without a gap: a signal that comes while that thread is still looking whether it must wait is
 * kept for it. With Ratis' own (3.3.1) it is lost, and the thread sleeps until the time it gave is over. For a single waiting thread;
 * anybody may signal.
 */
public final class StickySignal extends AwaitForSignal {
    private final long leastNanos;
    private boolean signaled;

    /** @param least that a wait takes without a signal, whatever was asked for */
    public StickySignal(Object name, Duration least) {
        super(name);
        this.leastNanos = least.toNanos();
    }

    @Override
    public synchronized void await() throws InterruptedException {
        while (!signaled) {
            wait();
        }
        signaled = false;
    }

    /** Returns true for a signal, also one that came since the last wait; false if the time is over. */
    @Override
    public synchronized boolean await(long time, TimeUnit unit) throws InterruptedException {
        if (time <= 0) {
            return false;
        }
        long end = System.nanoTime() + Math.max(leastNanos, unit.toNanos(time));
        for (long left = end - System.nanoTime(); !signaled && left > 0; left = end - System.nanoTime()) {
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        boolean came = signaled;
        signaled = false;
        return came;
    }

    @Override
    public synchronized void signal() {
        signaled = true;
        notifyAll();
    }
}
