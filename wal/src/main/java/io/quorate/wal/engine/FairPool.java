package io.quorate.wal.engine;

import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ThreadOwner.Stop;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * A pool that shards share for work that may be slow or never end. Each shard submits to its own {@linkplain #lane lane}, and tasks start
 * in the order of their arrival, within these rules:
 *
 * <ol>
 *   <li>A lane runs a bounded number of tasks at once.
 *   <li>Any lane may start a task while fewer than {@link Size#threads} run.
 *   <li>A lane that runs none need not count the tasks that have become slow, and so gets a thread beyond that number. If its own last
 *       task was slow, it first waits up to a second for an ordinary thread, so that slow lanes share those instead of taking all processors.
 *   <li>A lane of the metadata that runs none starts a task at once.
 * </ol>
 *
 * <p>So there is at most one more thread for each lane. A task given to {@link #execute} has a lane to itself. The queue is bounded by the
 * users, which have a few tasks for each shard. Thread-safe.
 */
public final class FairPool extends AbstractExecutorService {
    private static final long SLOW_LANE_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Tasks without a lane may be repeated, and all block on the same cause. No more of them run at once. */
    private static final int MAX_WITHOUT_LANE = 256;

    /**
     * The size of a pool.
     *
     * @param threads how many tasks run at once while none is slow
     * @param slow the time from which a task is slow
     */
    public record Size(int threads, Duration slow) {}

    private final int threads;
    private final long slowNanos;
    private final Work ownWork;
    private final Stop stop;
    private final ExecutorService carriers;
    private final ThreadWatch watch;
    private final ScheduledExecutorService timer;
    private final LongSupplier nanos;

    // Guarded by this.
    /** The metadata's come first. */
    private final Deque<Task> waiting = new ArrayDeque<>();
    /** In the order of their start. */
    private final List<Task> running = new ArrayList<>();

    private int runningWithoutLane;
    private boolean checkScheduled;

    /** @param timer starts the tasks that wait for slow ones; it is used only while tasks wait */
    public FairPool(ThreadOwner owner, String name, Size size, Stop stop, ScheduledExecutorService timer) {
        this(owner, owner.cachedPool(name, stop), size, stop, timer, System::nanoTime);
    }

    @SuppressWarnings("checkstyle:ParameterNumber") // Tests supply the threads and the clock.
    FairPool(
            ThreadOwner owner,
            ExecutorService carriers,
            Size size,
            Stop stop,
            ScheduledExecutorService timer,
            LongSupplier nanos) {
        this.threads = size.threads();
        this.slowNanos = size.slow().toNanos();
        this.ownWork = Work.of("a task", Work.Pace.STEADY);
        this.stop = stop;
        this.carriers = carriers;
        this.watch = owner.watch();
        this.timer = timer;
        this.nanos = nanos;
    }

    /** Returns a new lane of a pool, or the pool itself if it is of another kind. A lane needs no closing. */
    public static Executor lane(Executor pool, Work work, int maxRunning) {
        return pool instanceof FairPool fair ? fair.new Lane(work, maxRunning) : pool;
    }

    @Override
    public void execute(Runnable task) {
        new Lane(ownWork, 1).execute(task);
    }

    private final class Lane implements Executor {
        private final Work work;
        private final int maxRunning;
        private final boolean urgent;

        // Guarded by the pool.
        private int held;
        private boolean slow;

        Lane(Work work, int maxRunning) {
            this.work = work;
            this.maxRunning = maxRunning;
            this.urgent = work.shard().equals(Optional.of(ShardId.METADATA));
        }

        @Override
        public void execute(Runnable action) {
            if (isShutdown()) {
                throw new RejectedExecutionException("the pool for " + work + " has stopped");
            }
            Task task = new Task(this, action, nanos.getAsLong());
            if (admit(task)) {
                handOver(task);
            }
        }
    }

    private static final class Task {
        private final Lane lane;
        private final Runnable action;
        /** The time of its arrival, and later that of its start. Guarded by the pool. */
        private long sinceNanos;

        Task(Lane lane, Runnable action, long nowNanos) {
            this.lane = lane;
            this.action = action;
            this.sinceNanos = nowNanos;
        }
    }

    /** Returns true if the task has started, and false if it waits. */
    private synchronized boolean admit(Task task) {
        if (mayStart(task, task.sinceNanos)) {
            start(task, task.sinceNanos);
            return true;
        }
        if (task.lane.urgent) {
            waiting.addFirst(task);
        } else {
            waiting.addLast(task);
        }
        scheduleCheck();
        return false;
    }

    private boolean mayStart(Task task, long now) {
        Lane lane = task.lane;
        if (lane.held >= lane.maxRunning || lane.work == ownWork && runningWithoutLane >= MAX_WITHOUT_LANE) {
            return false;
        }
        if (running.size() < threads) {
            return true;
        }
        boolean waitsItsTurn =
                lane.slow && now - task.sinceNanos < SLOW_LANE_WAIT_NANOS && !hasRoom(now, SLOW_LANE_WAIT_NANOS);
        return lane.held == 0 && (lane.urgent || !waitsItsTurn && hasRoom(now, slowNanos));
    }

    /** Returns true if fewer than {@link #threads} of the running tasks are younger than an age. */
    private boolean hasRoom(long now, long ageNanos) {
        return running.size() < threads || now - running.get(running.size() - threads).sinceNanos >= ageNanos;
    }

    private void start(Task task, long now) {
        task.sinceNanos = now;
        task.lane.held++;
        runningWithoutLane += task.lane.work == ownWork ? 1 : 0;
        running.add(task);
    }

    private void release(Task task) {
        task.lane.held--;
        runningWithoutLane -= task.lane.work == ownWork ? 1 : 0;
        running.remove(task);
    }

    /** Ends a task, and starts those that may start now. */
    private synchronized List<Task> end(Task task) {
        long now = nanos.getAsLong();
        release(task);
        task.lane.slow = now - task.sinceNanos >= slowNanos;
        return startWaiting(now);
    }

    private List<Task> startWaiting(long now) {
        if (stop == Stop.INTERRUPT && isShutdown()) {
            waiting.clear();
        }
        if (waiting.isEmpty()) {
            return List.of();
        }
        List<Task> started = new ArrayList<>(1);
        for (Iterator<Task> tasks = waiting.iterator(); tasks.hasNext(); ) {
            Task task = tasks.next();
            if (mayStart(task, now)) {
                tasks.remove();
                start(task, now);
                started.add(task);
            } else if (!task.lane.urgent && !hasRoom(now, slowNanos)) {
                break;
            }
        }
        return started;
    }

    private void scheduleCheck() {
        if (checkScheduled || waiting.isEmpty()) {
            return;
        }
        try {
            timer.schedule(this::check, Math.min(slowNanos / 2, SLOW_LANE_WAIT_NANOS), TimeUnit.NANOSECONDS);
            checkScheduled = true;
        } catch (RejectedExecutionException stopping) {
            checkScheduled = false; // What waits starts when a running task ends.
        }
    }

    synchronized int runningTasks() {
        return running.size();
    }

    /** Starts the tasks that may start because time has passed. */
    void check() {
        List<Task> started;
        synchronized (this) {
            started = startWaiting(nanos.getAsLong());
            checkScheduled = false;
            scheduleCheck();
        }
        started.forEach(this::handOver);
    }

    private void handOver(Task task) {
        try {
            carriers.execute(() -> runFrom(task));
        } catch (RejectedExecutionException stopped) {
            if (stop == Stop.FINISH) {
                runFrom(task);
            }
        } catch (OutOfMemoryError noThread) {
            retryLater(task);
        }
    }

    /** The system may refuse a thread. The task then waits again, because its lane relies on it. */
    private synchronized void retryLater(Task task) {
        release(task);
        waiting.addLast(task);
        scheduleCheck();
    }

    /** Runs a task, and then those that its end lets start, which saves waking another thread. */
    private void runFrom(Task first) {
        for (Task task = first; task != null; ) {
            boolean returned = false;
            try {
                watch.run(task.lane.work, task.action);
                returned = true;
            } finally {
                List<Task> started = end(task);
                int kept = returned
                                && !started.isEmpty()
                                && !Thread.currentThread().isInterrupted()
                        ? 1
                        : 0;
                started.subList(kept, started.size()).forEach(this::handOver);
                task = kept == 1 ? started.get(0) : null;
            }
        }
    }

    @Override
    public void shutdown() {
        carriers.shutdown();
    }

    @Override
    public synchronized List<Runnable> shutdownNow() {
        carriers.shutdownNow();
        List<Runnable> dropped = waiting.stream().map(task -> task.action).toList();
        waiting.clear();
        return dropped;
    }

    @Override
    public boolean isShutdown() {
        return carriers.isShutdown();
    }

    @Override
    public boolean isTerminated() {
        return carriers.isTerminated();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        return carriers.awaitTermination(timeout, unit);
    }
}
