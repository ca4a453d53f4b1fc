package io.quorate.statemachine.client;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the tasks of one client one at a time, in the order in which they were given. A thread may run its own task if nothing else runs or
 * waits, and the event loop runs all others. No thread ever waits for another, so a task may be given under any lock. Thread-safe.
 */
final class ClientTurns {
    private static final Logger LOG = LoggerFactory.getLogger(ClientTurns.class);

    private final Executor loop;

    // Guarded by this.
    private List<Runnable> waiting = new ArrayList<>();
    /** Invariant: while tasks wait, either this is true or a thread has the turn. */
    private boolean loopCalled;

    /** The thread that has the turn, or null. Written under the lock. */
    private volatile Thread owner;

    ClientTurns(Executor loop) {
        this.loop = loop;
    }

    /** Returns true if the calling thread is inside a task. */
    boolean isOwner() {
        return owner == Thread.currentThread();
    }

    /** Runs a task on this thread, unless another one runs or waits. Returns whether it did. */
    boolean tryRun(Runnable task) {
        synchronized (this) {
            if (owner != null || !waiting.isEmpty()) {
                return false;
            }
            owner = Thread.currentThread();
        }
        runAndRelease(List.of(task));
        return true;
    }

    /** Leaves a task to the event loop. It is dropped if that has stopped. */
    void later(Runnable task) {
        synchronized (this) {
            waiting.add(task);
            if (owner != null || loopCalled) {
                return;
            }
            loopCalled = true;
        }
        if (!callLoop()) {
            takeWaiting();
        }
    }

    private boolean callLoop() {
        try {
            loop.execute(this::runWaiting);
            return true;
        } catch (RejectedExecutionException stopped) {
            LOG.debug("the client's event loop has stopped", stopped);
            return false;
        }
    }

    private synchronized List<Runnable> takeWaiting() {
        List<Runnable> taken = waiting;
        waiting = new ArrayList<>();
        loopCalled = false;
        return taken;
    }

    /** Tasks that these tasks add wait for the next round, so that the loop serves its sockets in between. */
    private void runWaiting() {
        List<Runnable> tasks;
        synchronized (this) {
            if (owner != null) {
                loopCalled = false;
                return;
            }
            owner = Thread.currentThread();
            tasks = takeWaiting();
        }
        runAndRelease(tasks);
    }

    private void runAndRelease(List<Runnable> tasks) {
        for (Runnable task : tasks) {
            try {
                task.run();
            } catch (RuntimeException | Error bug) { // Otherwise no deadline would be seen any more.
                LOG.error("the client failed in a way that it should not; requests end by their deadlines", bug);
            }
        }
        synchronized (this) {
            owner = null;
            if (waiting.isEmpty() || loopCalled) {
                return;
            }
            loopCalled = true;
        }
        if (!callLoop()) { // The task that ends all requests may have waited for this thread.
            runWaiting();
        }
    }
}
