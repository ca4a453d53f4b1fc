package io.quorate.failover.backup;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;

/**
 * Runs tasks one at a time, each on a thread of its own, so that a simulation can pause or kill one at any call to the place. The order
 * depends only on the caller.
 */
final class Interleaving implements AutoCloseable {
    /** Ends a task as the death of its process does: none of its further calls has an effect. */
    private static final class Killed extends Error {
        private static final long serialVersionUID = 1;
    }

    /** A task that has begun. */
    final class Task {
        final String name;
        private final Semaphore turn = new Semaphore(0);
        private int callsLeft;
        private boolean killed;

        private Task(String name) {
            this.name = name;
        }
    }

    private final List<Task> tasks = new ArrayList<>();
    private final Semaphore paused = new Semaphore(0);
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private Optional<Task> running = Optional.empty();

    private final Map<Task, Future<?>> results = new HashMap<>();

    List<Task> tasks() {
        return List.copyOf(tasks);
    }

    void start(String name, MemoryPlace.Interruption work) {
        Task task = new Task(name);
        tasks.add(task);
        results.put(task, threads.submit(() -> {
            task.turn.acquireUninterruptibly();
            try {
                if (!task.killed) {
                    work.happen();
                }
                return "done";
            } catch (Killed e) {
                return "killed";
            } finally {
                tasks.remove(task);
                paused.release();
            }
        }));
    }

    /** Lets a task make some calls, and throws what it has thrown. */
    void advance(Task task, int calls) {
        task.callsLeft = calls;
        running = Optional.of(task);
        task.turn.release();
        paused.acquireUninterruptibly();
        running = Optional.empty();
        if (!tasks.contains(task)) {
            try {
                results.remove(task).get();
            } catch (ExecutionException | InterruptedException e) {
                throw new AssertionError(task.name + " has failed: " + e.getCause(), e);
            }
        }
    }

    void kill(Task task) {
        task.killed = true;
        advance(task, 0);
    }

    /** The place calls this before each call. It does nothing outside a task. */
    void beforeCall() {
        running.ifPresent(task -> {
            if (!task.killed && task.callsLeft-- == 0) {
                paused.release();
                task.turn.acquireUninterruptibly();
            }
            if (task.killed) {
                throw new Killed();
            }
        });
    }

    @Override
    public void close() {
        tasks().forEach(this::kill);
        threads.shutdown();
    }
}
