package io.quorate.wal.engine;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Runs the tasks of one group in order and one at a time, without a thread of its own. Waking another thread costs more than most events
 * do, so a caller may lend its thread to an idle loop. It is kept for a few tasks at most, and the pool runs the rest. Tasks must not
 * block. Thread-safe.
 */
public final class EventLoop {
    private static final int TASKS_PER_CALLER = 8;
    private static final int TASKS_PER_POOL_TURN = 64;
    private static final Object SCHEDULED = new Object();

    private final Executor pool;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    /** The thread that runs the tasks, {@link #SCHEDULED} while they wait for the pool, or null. */
    private final AtomicReference<Object> owner = new AtomicReference<>();

    public EventLoop(Executor pool) {
        this.pool = pool;
    }

    /** Runs a task on this thread if the loop is idle. The caller must hold no lock that a task might need. */
    public void run(Runnable task) {
        tasks.add(task);
        if (owner.compareAndSet(null, Thread.currentThread())) {
            drain(TASKS_PER_CALLER);
        }
    }

    /** Runs a task on another thread. */
    public void post(Runnable task) {
        tasks.add(task);
        schedule();
    }

    public boolean isCurrentThread() {
        return owner.get() == Thread.currentThread();
    }

    private void schedule() {
        if (owner.compareAndSet(null, SCHEDULED)) {
            try {
                pool.execute(this::takeTurn);
            } catch (RejectedExecutionException engineClosed) {
                takeTurn(); // A closed group only answers its callers, and they must not be left waiting.
            }
        }
    }

    private void takeTurn() {
        owner.set(Thread.currentThread());
        drain(TASKS_PER_POOL_TURN);
    }

    private void drain(int most) {
        try {
            for (int i = 0; i < most; i++) {
                Runnable task = tasks.poll();
                if (task == null) {
                    break;
                }
                task.run();
            }
        } finally {
            owner.set(null);
            if (!tasks.isEmpty()) {
                schedule();
            }
        }
    }
}
