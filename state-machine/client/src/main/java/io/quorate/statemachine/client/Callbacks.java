package io.quorate.statemachine.client;

import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.engine.ThreadOwner.Stop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/**
 * Completes the futures of one event loop's clients, so that the application's callbacks never run on the loop. Thread-safe.
 *
 * <p>One worker, the primary, completes them in the order of the answers, and is woken once for a batch. A watchdog replaces a primary
 * that is stuck in a callback, and adds workers while the queue is far behind. It counts its own ticks, so a pause of the whole JVM is
 * not taken for a blocked callback. All threads end when they are idle.
 */
final class Callbacks {
    static final int MAX_WORKERS = 256;

    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(25);
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int SECOND_TICKS = 40;
    /** How long a callback may wait or sleep before later ones overtake it. */
    private static final int WAITING_TICKS = 4;
    /** The same while one callback after the other blocks. */
    private static final int SURGE_TICKS = 2;
    /** The same for a callback that computes or reads a socket, which cannot be told from a thread that lacks a processor. */
    private static final int RUNNING_TICKS = 20;

    private final ThreadOwner threads;
    private final ThreadFactory workerThreads;
    private final BlockedCallbacks blocked;
    /** Changed only under the lock. */
    private final Map<Thread, Worker> workers = new ConcurrentHashMap<>();

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition answered = lock.newCondition();
    private final Condition watch = lock.newCondition();
    private final Condition progressed = lock.newCondition();

    // Guarded by the lock.
    private final Deque<AnswerFuture<?>> queue = new ArrayDeque<>();
    /** Wake-ups of the event loop, held back so that the requests that a batch of callbacks makes share a message. */
    private final List<Runnable> wakeUps = new ArrayList<>();
    /** Null if there is none. */
    private Worker primary;

    private int leftOfBatch;
    private long ticks = 1;
    private long activeTick;
    /** How many workers the watchdog added last; 0 once the queue has been empty. */
    private int surge;

    private boolean watching;
    private boolean watchdogSleeps;
    private boolean closed;
    /** The size of the queue, for reading without the lock. */
    private volatile int backlog;

    Callbacks(ThreadOwner threads) {
        this(threads, new BlockedCallbacks(threads));
    }

    Callbacks(ThreadOwner threads, BlockedCallbacks blocked) {
        this.threads = threads;
        this.workerThreads = threads.tasks("quorate-callback", Stop.FINISH);
        this.blocked = blocked;
    }

    boolean isOwnThread() {
        return workers.containsKey(Thread.currentThread());
    }

    /** Returns how many futures wait for a worker. */
    int backlog() {
        return backlog;
    }

    boolean isExhausted() {
        return workers.size() >= MAX_WORKERS;
    }

    /** Completes futures whose answers are stored, in this order. Never blocks. */
    void deliver(List<AnswerFuture<?>> futures) {
        lock.lock();
        try {
            for (AnswerFuture<?> future : futures) {
                future.queuedTick = ticks;
                queue.add(future);
            }
            backlog = queue.size();
            activeTick = ticks;
            if (!watching) {
                threads.task("quorate-callback-watch", Stop.FINISH, this::watch).start();
                watching = true;
            } else if (watchdogSleeps) {
                watch.signal();
            }
            if (primary == null) {
                addWorkers(1);
            }
            answered.signal();
        } finally {
            lock.unlock();
        }
    }

    /** Takes a future out of the queue. If this returns true, the caller must complete it. */
    boolean tryWithdraw(AnswerFuture<?> future) {
        lock.lock();
        try {
            boolean queued = future.queuedTick != 0 && queue.removeLastOccurrence(future);
            if (queued) {
                dequeued(future);
            }
            return queued;
        } finally {
            lock.unlock();
        }
    }

    private void dequeued(AnswerFuture<?> future) {
        future.queuedTick = 0;
        backlog = queue.size();
        progressed.signalAll();
    }

    /** Has requests sent: at once, or for a callback at the end of its batch, and within a tick. */
    void wake(Runnable wakeUp) {
        if (!isOwnThread() || !holdBack(wakeUp)) {
            wakeUp.run();
        }
    }

    private boolean holdBack(Runnable wakeUp) {
        lock.lock();
        try {
            return watching && !watchdogSleeps && wakeUps.add(wakeUp);
        } finally {
            lock.unlock();
        }
    }

    /** Lets the requests of a callback go before it waits for them. */
    void beforeWaiting() {
        if (isOwnThread()) {
            sendRequests();
        }
    }

    /** A worker sends the requests itself, so it must not hold the lock. */
    private void sendRequests() {
        List<Runnable> due;
        lock.lock();
        try {
            due = List.copyOf(wakeUps);
            wakeUps.clear();
        } finally {
            lock.unlock();
        }
        due.forEach(Runnable::run);
    }

    private void runWakeUps() {
        wakeUps.forEach(Runnable::run);
        wakeUps.clear();
    }

    /** Returns whether fewer than {@code limit} futures wait for a worker, at the deadline at the latest. */
    boolean awaitBacklogBelow(int limit, long deadlineNanos) {
        return await(() -> queue.size() < limit, deadlineNanos);
    }

    /** Waits until the futures that are in the queue now have been completed, or until the deadline. */
    void awaitDelivery(long deadlineNanos) {
        if (!workers.isEmpty() && !isOwnThread()) {
            AnswerFuture<Void> last = new AnswerFuture<>(this);
            deliver(List.of(last));
            await(() -> last.queuedTick == 0, deadlineNanos);
        }
    }

    /** Ends the threads once the queue is empty, and waits for that until the deadline. Later answers are still delivered. */
    void close(long deadlineNanos) {
        lock.lock();
        try {
            closed = true;
            answered.signalAll();
            watch.signal();
        } finally {
            lock.unlock();
        }
        if (!isOwnThread()) {
            await(() -> workers.isEmpty() && !watching, deadlineNanos);
        }
        threads.stop();
    }

    /** An interrupt ends the wait, and stays set. */
    private boolean await(BooleanSupplier condition, long deadlineNanos) {
        lock.lock();
        try {
            long left = deadlineNanos - System.nanoTime();
            while (!condition.getAsBoolean() && left > 0) {
                left = progressed.awaitNanos(left);
            }
            return condition.getAsBoolean();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            lock.unlock();
        }
    }

    /** The last one becomes the primary. */
    private void addWorkers(int count) {
        for (int i = 0; i < count && !isExhausted(); i++) {
            Worker worker = new Worker();
            worker.thread.start();
            workers.put(worker.thread, worker);
            primary = worker;
        }
    }

    private boolean isPrimaryStuck() {
        if (primary == null) {
            return true;
        }
        long taken = primary.ticksInCallback();
        return taken >= RUNNING_TICKS
                || taken >= (surge > 0 ? SURGE_TICKS : WAITING_TICKS)
                        && primary.thread.getState() != Thread.State.RUNNABLE;
    }

    private boolean isFarBehind() {
        return !queue.isEmpty() && ticks - queue.element().queuedTick >= SECOND_TICKS;
    }

    private void watch() {
        lock.lock();
        try {
            while (awaitTick()) {
                tick();
            }
        } finally {
            runWakeUps();
            watching = false;
            progressed.signalAll();
            lock.unlock();
        }
    }

    /** Returns false if the watchdog is no longer needed. */
    private boolean awaitTick() {
        if (closed && queue.isEmpty()) {
            return false;
        }
        if (ticks - activeTick > SECOND_TICKS) {
            watchdogSleeps = true;
            sleep(watch, IDLE_NANOS);
            watchdogSleeps = false;
            return ticks == activeTick;
        }
        sleep(watch, TICK_NANOS);
        return true;
    }

    private void tick() {
        ticks++;
        runWakeUps();
        if (queue.isEmpty()) {
            surge = 0;
        } else {
            activeTick = ticks;
            if (isPrimaryStuck() || isFarBehind()) {
                surge = Math.min(MAX_WORKERS, Math.max(1, 2 * surge));
                addWorkers(Math.min(surge, queue.size()));
            }
        }
        for (Worker worker : workers.values()) {
            if (worker.ticksInCallback() == SECOND_TICKS) {
                blocked.report(worker.thread);
            }
        }
    }

    /** Returns false after the timeout. No interrupt is meant for these threads, but a callback may have left one. */
    private static boolean sleep(Condition condition, long nanos) {
        try {
            return condition.await(nanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException ofCallback) {
            return true;
        }
    }

    private final class Worker {
        private final Thread thread = workerThreads.newThread(this::work);
        /** When the current callback began; 0 between callbacks. Guarded by the lock. */
        private long startTick;

        long ticksInCallback() {
            return startTick == 0 ? 0 : ticks - startTick;
        }

        private void work() {
            try {
                boolean first = true;
                while (deliverNext(first)) {
                    first = false;
                }
            } finally {
                retire();
            }
        }

        private boolean deliverNext(boolean first) {
            AnswerFuture<?> next;
            boolean endsBatch;
            lock.lock();
            try {
                if (!awaitWork(first)) {
                    retire();
                    return false;
                }
                next = queue.remove();
                dequeued(next);
                endsBatch = --leftOfBatch <= 0;
                startTick = ticks;
                activeTick = ticks;
            } finally {
                lock.unlock();
            }
            Thread.interrupted();
            next.deliver();
            if (endsBatch || backlog == 0) {
                Thread.interrupted();
                sendRequests();
            }
            return true;
        }

        /** Returns whether this worker takes the head of the queue. */
        private boolean awaitWork(boolean first) {
            startTick = 0;
            if (isPrimaryStuck()) {
                primary = this;
            }
            boolean wanted = true;
            while (queue.isEmpty() && primary == this && !closed && wanted) {
                wanted = sleep(answered, IDLE_NANOS);
            }
            if (leftOfBatch <= 0 || leftOfBatch > queue.size()) {
                leftOfBatch = queue.size();
            }
            return !queue.isEmpty() && (primary == this || first || isFarBehind());
        }

        /** Idempotent. */
        private void retire() {
            lock.lock();
            try {
                workers.remove(thread);
                if (primary == this) {
                    primary = null;
                }
                progressed.signalAll();
            } finally {
                lock.unlock();
            }
        }
    }
}
