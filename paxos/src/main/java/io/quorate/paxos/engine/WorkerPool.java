package io.quorate.paxos.engine;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A small pool for tasks that may block. It adds a thread for each task that has run for long, so that a slow application or disk delays
 * the other groups only briefly. The queue is bounded by its users, which have a few tasks per group. Thread-safe.
 */
final class WorkerPool implements Executor {
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final int MAX_THREADS = 256;

    private final int threads;
    private final ThreadPoolExecutor pool;
    private final Map<Thread, Long> runningSince = new ConcurrentHashMap<>();

    WorkerPool(String name, int threads) {
        this.threads = threads;
        this.pool =
                new ThreadPoolExecutor(
                        threads, threads, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), daemons(name)) {
                    @Override
                    protected void beforeExecute(Thread thread, Runnable task) {
                        runningSince.put(thread, System.nanoTime());
                    }

                    @Override
                    protected void afterExecute(Runnable task, Throwable failure) {
                        runningSince.remove(Thread.currentThread());
                    }
                };
        pool.allowCoreThreadTimeOut(true);
        pool.setRejectedExecutionHandler((task, closed) -> task.run());
    }

    static ThreadFactory daemons(String name) {
        AtomicInteger number = new AtomicInteger();
        return task -> {
            Thread thread = new Thread(task, name + "-" + number.incrementAndGet());
            thread.setDaemon(true);
            return thread;
        };
    }

    /** After {@link #shutdown}, the caller runs the task, so that no future is left without an answer. */
    @Override
    public void execute(Runnable task) {
        pool.execute(task);
    }

    /** Adapts the number of threads. One thread calls this every few milliseconds. */
    void resize(long nowNanos) {
        int wanted = threads;
        for (long since : runningSince.values()) {
            if (nowNanos - since > SLOW_NANOS && wanted < Math.max(threads, MAX_THREADS)) {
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

    void shutdown() {
        pool.shutdown();
    }
}
