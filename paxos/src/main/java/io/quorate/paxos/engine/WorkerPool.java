package io.quorate.paxos.engine;

import io.quorate.wal.engine.CpuShortage;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.resource.Timeout;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * A small pool for tasks that may block. It adds a thread for each task that has run for long, so that a slow application or disk delays
 * the other groups only briefly. The queue is bounded by its users, which have a few tasks per group. Thread-safe.
 */
final class WorkerPool implements Executor {
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final int MAX_THREADS = 256;

    /** While CPU is short, a task may wait 16 times for a processor before it counts as slow. This is that time for each unit of slowdown. */
    private static final long WAITS_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

    private final int threads;
    private final CpuShortage cpu;
    private final ThreadPoolExecutor pool;
    private final Map<Thread, Long> runningSince = new ConcurrentHashMap<>();

    WorkerPool(ThreadOwner owner, String name, int threads) {
        this.threads = threads;
        this.cpu = owner.cpu();
        this.pool = owner.pool(name, threads, Stop.FINISH);
        pool.setRejectedExecutionHandler((task, closed) -> task.run());
    }

    /** Once the owner has stopped, the caller runs the task, so that no future is left without an answer. */
    @Override
    public void execute(Runnable task) {
        pool.execute(() -> {
            runningSince.put(Thread.currentThread(), System.nanoTime());
            try {
                task.run();
            } finally {
                runningSince.remove(Thread.currentThread());
            }
        });
    }

    int size() {
        return pool.getCorePoolSize();
    }

    boolean isBusy() {
        return !runningSince.isEmpty();
    }

    /** Adapts the number of threads. One thread calls this every few milliseconds. */
    void resize(long nowNanos) {
        long slowNanos = cpu.isShort() ? Timeout.SLOW_TASK.of(WAITS_NANOS, cpu.slowdown()) : SLOW_NANOS;
        int wanted = threads;
        for (long since : runningSince.values()) {
            if (nowNanos - since > slowNanos && wanted < Math.max(threads, MAX_THREADS)) {
                wanted++;
            }
        }
        if (wanted > pool.getCorePoolSize() && !pool.getQueue().isEmpty()) {
            pool.setMaximumPoolSize(wanted);
            pool.setCorePoolSize(wanted);
        } else if (wanted < pool.getCorePoolSize()) {
            pool.setCorePoolSize(wanted);
            pool.setMaximumPoolSize(wanted);
        }
    }
}
