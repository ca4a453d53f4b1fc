package io.quorate.wal.engine;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Hands out named pools, timers, tasks and virtual threads, and ends those that are left when it stops. A part that may stop earlier than its owner
 * takes a {@link #child}. All threads are daemons, and none starts before it has work. The threads of a pool or timer carry its name and
 * a number. A {@link ThreadWatch} knows the work of each. Thread-safe.
 */
public final class ThreadOwner {
    /** A hung disk or application must not keep a node from closing. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

    private static final long IDLE_SECONDS = 10;

    private static final Work TASK = Work.of("a task", Work.Pace.ANY);
    private static final Work PERIODIC = Work.of("periodic work", Work.Pace.STEADY);

    /** What happens to work when its owner stops. */
    public enum Stop {
        /** Running work is interrupted, and queued work is dropped. An interrupt closes a file channel that the thread is using. */
        INTERRUPT,
        /** Running and queued work continues until it ends by itself. */
        FINISH
    }

    private final Optional<ThreadOwner> parent;

    /** The context class loader of its threads, whichever thread causes their creation. */
    private final ClassLoader loader;

    /** Shared with its parent and children. */
    private final ThreadWatch watch;

    /** Shared in the same way. */
    private final CpuShortage cpu;

    /** The threads of this owner and its descendants that have been started and have not ended. */
    private final Set<Thread> running = ConcurrentHashMap.newKeySet();

    /** Those of this owner's own tasks and virtual threads that its stop interrupts. */
    private final Set<Thread> interruptible = ConcurrentHashMap.newKeySet();

    // Guarded by this. No other lock is taken while it is held.
    private final Set<ThreadOwner> children = new LinkedHashSet<>();
    private final Map<ExecutorService, Stop> executors = new LinkedHashMap<>();
    private volatile boolean stopped;

    /** Creates an owner that belongs to no other. The caller stops it. */
    public ThreadOwner() {
        this(Optional.empty());
    }

    private ThreadOwner(Optional<ThreadOwner> parent) {
        this.parent = parent;
        this.loader = parent.map(owner -> owner.loader).orElseGet(ContextLoader::usable);
        this.watch = parent.map(owner -> owner.watch).orElseGet(ThreadWatch::new);
        this.cpu = parent.map(owner -> owner.cpu).orElseGet(CpuShortage::new);
    }

    /** Returns how short of CPU the threads are. It reports no shortage before {@link #measureCpu}. */
    public CpuShortage cpu() {
        return cpu;
    }

    /** Starts the thread that measures {@link #cpu} for this owner, its ancestors and their descendants. Call it at most once for them. */
    public void measureCpu(String threadName) {
        cpu.start(timer(threadName, Stop.INTERRUPT));
    }

    /** Returns the watch over the threads of this owner, its ancestors and their descendants. */
    public ThreadWatch watch() {
        return watch;
    }

    /** Returns an owner that stops with this one at the latest. This one awaits its threads even if it has stopped earlier. */
    public synchronized ThreadOwner child() {
        ThreadOwner child = new ThreadOwner(Optional.of(this));
        if (stopped) {
            child.stopped = true;
        } else {
            children.add(child);
        }
        return child;
    }

    /** Returns a pool whose threads stay when they are idle. Its queue has no bound. */
    public ThreadPoolExecutor fixedPool(String name, int threads, Stop stop) {
        return fixedPool(name, threads, stop, TASK);
    }

    /** The same for tasks whose pace is known. */
    public ThreadPoolExecutor fixedPool(String name, int threads, Stop stop, Work work) {
        return adopt(new Pool(workers(name, work, false), threads, threads, new LinkedBlockingQueue<>()), stop);
    }

    /** Returns a pool whose threads end when they are idle. Its queue has no bound. */
    public ThreadPoolExecutor pool(String name, int threads, Stop stop) {
        return pool(name, threads, Integer.MAX_VALUE, stop);
    }

    /** Returns a pool whose threads end when they are idle. It rejects a task if {@code maxWaiting} already wait, which may be zero. */
    public ThreadPoolExecutor pool(String name, int threads, int maxWaiting, Stop stop) {
        ThreadFactory workers = workers(name, TASK, false);
        Pool pool = maxWaiting == 0
                ? new Pool(workers, 0, threads, new SynchronousQueue<>())
                : new Pool(workers, threads, threads, new LinkedBlockingQueue<>(maxWaiting));
        pool.allowCoreThreadTimeOut(true);
        return adopt(pool, stop);
    }

    /** Returns a pool in which no task waits for another. The caller bounds the number of tasks. */
    public ThreadPoolExecutor cachedPool(String name, Stop stop) {
        return pool(name, Integer.MAX_VALUE, 0, stop);
    }

    /** Returns a timer with one thread. */
    public ScheduledThreadPoolExecutor timer(String name, Stop stop) {
        return timer(name, 1, stop);
    }

    /** Returns a timer. Once it is shut down, it drops the tasks that are not due. */
    public ScheduledThreadPoolExecutor timer(String name, int threads, Stop stop) {
        return timer(name, threads, stop, PERIODIC);
    }

    /** The same for tasks with another pace than {@link Work.Pace#STEADY}. */
    public ScheduledThreadPoolExecutor timer(String name, int threads, Stop stop, Work work) {
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(threads, workers(name, work, true)) {
            @Override
            protected void beforeExecute(Thread thread, Runnable task) {
                beginTask();
            }

            @Override
            protected void afterExecute(Runnable task, Throwable failure) {
                endTask();
            }

            @Override
            protected void terminated() {
                poolEnded(this);
            }
        };
        timer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        return adopt(timer, stop);
    }

    /** Shuts an executor down when this owner stops, or at once if it has stopped. The caller may shut it down earlier. */
    public <E extends ExecutorService> E adopt(E executor, Stop stop) {
        synchronized (this) {
            if (!stopped) {
                executors.put(executor, stop);
                return executor;
            }
        }
        shutDown(executor, stop);
        return executor;
    }

    /**
     * Returns a thread with exactly this name, which the caller starts. It runs even if the owner has stopped, because a caller may wait
     * for its result; with {@link Stop#INTERRUPT}, it is then interrupted from the beginning.
     */
    public Thread task(String name, Stop stop, Runnable work) {
        return new Owned(name, stop, () -> watch.run(TASK, work));
    }

    /** Returns a source of {@linkplain #task tasks} that are named by a prefix and a number. */
    public ThreadFactory tasks(String prefix, Stop stop) {
        AtomicInteger number = new AtomicInteger();
        return work -> task(prefix + "-" + number.incrementAndGet(), stop, work);
    }

    /**
     * Starts a virtual thread, for work that only waits for the network or for time. Users' code, JNI and file I/O would hold one of the
     * few carriers, and heartbeats, leases and deadlines must not wait for one. A stop interrupts the thread, and after a stop it is
     * interrupted from the beginning. The {@link ThreadWatch} does not see it.
     */
    public Thread startVirtual(String name, Runnable work) {
        Thread thread = Thread.ofVirtual().name(name).unstarted(() -> runOwned(Stop.INTERRUPT, work));
        thread.setContextClassLoader(loader);
        startOwned(thread, thread::start);
        return thread;
    }

    /** Returns an executor that {@linkplain #startVirtual starts a virtual thread} for each task until the stop. The caller bounds their number. */
    public Executor virtualThreads(String name) {
        return virtualThreads(name, Integer.MAX_VALUE);
    }

    /** The same, but it also rejects a task while {@code maxRunning} others run. */
    public Executor virtualThreads(String name, int maxRunning) {
        Semaphore permits = new Semaphore(maxRunning);
        return task -> {
            if (stopped || !permits.tryAcquire()) {
                throw new RejectedExecutionException(
                        name + (stopped ? " has stopped" : " is at its limit of " + maxRunning));
            }
            startVirtual(name, () -> {
                try {
                    task.run();
                } finally {
                    permits.release();
                }
            });
        };
    }

    /**
     * The executor itself interrupts these threads, if they are to be interrupted. The owner knows each from its creation, because the JDK's
     * pools start a thread without calling {@link Thread#start}.
     */
    private ThreadFactory workers(String prefix, Work work, boolean ofTimer) {
        AtomicInteger number = new AtomicInteger();
        return new ThreadFactory() {
            @Override
            public Thread newThread(Runnable loop) {
                Worker worker = new Worker(prefix + "-" + number.incrementAndGet(), loop, work, ofTimer, this);
                began(worker);
                return worker;
            }
        };
    }

    /** A pool that is being shut down may have created a thread that it never starts. */
    private void poolEnded(ThreadPoolExecutor pool) {
        forget(pool);
        for (Thread thread : running) {
            if (thread instanceof Worker worker
                    && worker.maker == pool.getThreadFactory()
                    && worker.getState() == Thread.State.NEW) {
                ended(worker);
            }
        }
    }

    private void beginTask() {
        if (Thread.currentThread() instanceof Worker worker) {
            worker.call = watch.begin(worker.work);
        }
    }

    private static void endTask() {
        if (Thread.currentThread() instanceof Worker worker) {
            worker.call.end();
        }
    }

    /** Returns true on the thread of a timer, which must not run a user's callback. */
    public static boolean isOnTimer() {
        return Thread.currentThread() instanceof Worker worker && worker.ofTimer;
    }

    /** Returns the name that an owner gave to a thread, even if its work has renamed it; nothing for any other thread. */
    public static Optional<String> givenName(Thread thread) {
        return thread instanceof Owned owned ? Optional.of(owned.givenName) : Optional.empty();
    }

    /** Returns the virtual threads of this owner, its ancestors and their descendants, which the JDK's lists of threads leave out. */
    public List<Thread> liveVirtualThreads() {
        return parent.map(ThreadOwner::liveVirtualThreads)
                .orElseGet(() -> running.stream().filter(Thread::isVirtual).toList());
    }

    public boolean isStopped() {
        return stopped;
    }

    /**
     * Stops everything without waiting; may be repeated. Children go first, because they may use their parent's pools. Timers follow,
     * because they feed pools, then pools and tasks.
     */
    public void stop() {
        List<ThreadOwner> parts;
        Map<ExecutorService, Stop> left;
        synchronized (this) {
            if (stopped) {
                return;
            }
            stopped = true;
            parts = new ArrayList<>(children);
            left = new LinkedHashMap<>(executors);
            executors.clear();
        }
        parts.forEach(ThreadOwner::stop);
        left.forEach((executor, stop) -> {
            if (executor instanceof ScheduledExecutorService) {
                shutDown(executor, stop);
            }
        });
        left.forEach(ThreadOwner::shutDown);
        interruptible.forEach(Thread::interrupt);
        parent.ifPresent(owner -> owner.forget(this));
    }

    /** An executor that its user has shut down keeps the way in which that was done. */
    private static void shutDown(ExecutorService executor, Stop stop) {
        if (executor.isShutdown()) {
            return;
        }
        if (stop == Stop.INTERRUPT) {
            executor.shutdownNow();
        } else {
            executor.shutdown();
        }
    }

    private synchronized void forget(ExecutorService executor) {
        executors.remove(executor);
    }

    private synchronized void forget(ThreadOwner child) {
        children.remove(child);
    }

    /**
     * Stops everything, and waits up to two seconds for all threads but the caller's. An interrupt ends the wait.
     *
     * @return the sorted names of the threads that still run
     */
    public List<String> stopAndAwait() {
        stop();
        long deadline = System.nanoTime() + STOP_TIMEOUT.toNanos();
        try {
            for (List<Thread> left = others(); !left.isEmpty() && deadline - System.nanoTime() > 0; left = others()) {
                for (Thread thread : left) {
                    TimeUnit.NANOSECONDS.timedJoin(thread, deadline - System.nanoTime());
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return others().stream().map(Thread::getName).sorted().toList();
    }

    private List<Thread> others() {
        return running.stream()
                .filter(thread -> thread != Thread.currentThread())
                .toList();
    }

    private void startOwned(Thread thread, Runnable start) {
        began(thread);
        try {
            start.run();
        } finally {
            if (!thread.isAlive()) {
                ended(thread);
            }
        }
    }

    private void runOwned(Stop stop, Runnable work) {
        Thread thread = Thread.currentThread();
        try {
            began(thread); // A caller's own pool may have bypassed start.
            if (stop == Stop.INTERRUPT) {
                interruptible.add(thread);
                if (stopped) {
                    thread.interrupt();
                }
            }
            work.run();
        } finally {
            interruptible.remove(thread);
            ended(thread);
        }
    }

    private void began(Thread thread) {
        running.add(thread);
        parent.ifPresent(owner -> owner.began(thread));
    }

    private void ended(Thread thread) {
        running.remove(thread);
        parent.ifPresent(owner -> owner.ended(thread));
    }

    private final class Pool extends ThreadPoolExecutor {
        Pool(ThreadFactory workers, int core, int max, BlockingQueue<Runnable> queue) {
            super(core, max, IDLE_SECONDS, TimeUnit.SECONDS, queue, workers);
        }

        @Override
        protected void beforeExecute(Thread thread, Runnable task) {
            beginTask();
        }

        @Override
        protected void afterExecute(Runnable task, Throwable failure) {
            endTask();
        }

        @Override
        protected void terminated() {
            poolEnded(this);
        }
    }

    /** A thread of a pool or a timer. */
    private final class Worker extends Owned {
        private final Work work;
        private final boolean ofTimer;
        private final ThreadFactory maker;
        /** Of its current or last task. */
        private ThreadWatch.Call call;

        Worker(String name, Runnable loop, Work work, boolean ofTimer, ThreadFactory maker) {
            super(name, Stop.FINISH, loop);
            this.work = work;
            this.ofTimer = ofTimer;
            this.maker = maker;
        }
    }

    /** The owner knows a task from its start, so one that is never started needs no cleanup. */
    private class Owned extends Thread {
        private final String givenName;
        private final Stop stop;

        Owned(String name, Stop stop, Runnable work) {
            super(work, name);
            this.givenName = name;
            this.stop = stop;
            setDaemon(true);
            setContextClassLoader(loader);
        }

        @Override
        public synchronized void start() {
            startOwned(this, super::start);
        }

        @Override
        public void run() {
            runOwned(stop, super::run);
        }
    }
}
