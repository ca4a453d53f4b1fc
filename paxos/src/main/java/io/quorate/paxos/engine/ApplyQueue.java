package io.quorate.paxos.engine;

import io.quorate.wal.engine.ChosenEntry;
import io.quorate.wal.engine.GroupListener;
import io.quorate.wal.log.RejectReason;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the ordered calls of one {@link GroupListener}, one at a time, on threads that all groups share. The core bounds the entries
 * that wait here. Thread-safe.
 */
final class ApplyQueue {
    private static final Logger log = LoggerFactory.getLogger(ApplyQueue.class);
    /** After so long, the other groups get the thread. */
    private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** Is told what became of the entries, on the thread that applied them. */
    interface Outcomes {
        void applied(long index);

        void halted(long index);
    }

    private final String name;
    private final GroupListener listener;
    private final Executor pool;
    private final Outcomes outcomes;
    /** Each item is a {@link ChosenEntry} or a {@link Runnable}. Guarded by this. */
    private final Queue<Object> queue = new ArrayDeque<>();

    private boolean scheduled;
    /** Only the ordered calls use it. */
    private boolean halted;

    private volatile boolean closing;

    ApplyQueue(String name, GroupListener listener, Executor pool, Outcomes outcomes) {
        this.name = name;
        this.listener = listener;
        this.pool = pool;
        this.outcomes = outcomes;
    }

    /** Adds an entry, which waits for the next {@link #wake}, so that entries that are chosen together are applied together. */
    synchronized void deliver(ChosenEntry entry) {
        queue.add(entry);
    }

    void wake() {
        synchronized (this) {
            if (scheduled || queue.isEmpty()) {
                return;
            }
            scheduled = true;
        }
        pool.execute(this::takeTurn);
    }

    /** Makes a call after the entries that were delivered so far. It fails if the queue closes first. */
    <T> CompletableFuture<T> call(Callable<T> call) {
        return enqueue(() -> {
            if (closing) {
                throw new IllegalStateException("the replica " + name + " is closed");
            }
            return call.call();
        });
    }

    /** As {@link #call}, for the installation of a checkpoint, whose result says whether entries are applied again. */
    CompletableFuture<Boolean> install(Callable<Boolean> install) {
        return call(() -> {
            halted = true;
            halted = !install.call();
            return !halted;
        });
    }

    /** Drops what waits, and then closes the listener. */
    CompletableFuture<Void> close() {
        closing = true;
        return enqueue(() -> {
            listener.close();
            return null;
        });
    }

    private <T> CompletableFuture<T> enqueue(Callable<T> call) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Runnable task = () -> {
            try {
                result.complete(call.call());
            } catch (Exception | Error e) {
                result.completeExceptionally(e);
            }
        };
        synchronized (this) {
            queue.add(task);
        }
        wake();
        return result;
    }

    private void takeTurn() {
        long began = System.nanoTime();
        try {
            boolean more;
            do {
                boolean inTime = System.nanoTime() - began < TURN_NANOS;
                Object item;
                boolean entryFollows;
                synchronized (this) {
                    item = queue.remove();
                    more = inTime && !queue.isEmpty();
                    entryFollows = more && queue.element() instanceof ChosenEntry;
                }
                if (item instanceof ChosenEntry entry) {
                    apply(entry, entryFollows);
                } else {
                    ((Runnable) item).run();
                }
            } while (more);
        } finally {
            synchronized (this) {
                scheduled = false;
            }
            wake();
        }
    }

    private void apply(ChosenEntry entry, boolean more) {
        if (halted || closing) {
            abandon(entry);
            return;
        }
        try {
            halted = !listener.apply(entry, more);
        } catch (RuntimeException | Error e) {
            log.error("[{}] cannot apply entry {}; the replica halts", name, entry.index(), e);
            halted = true;
            abandon(entry);
        }
        if (halted) {
            outcomes.halted(entry.index());
        } else if (!more) {
            outcomes.applied(entry.index());
        }
    }

    private static void abandon(ChosenEntry entry) {
        entry.proposal()
                .ifPresent(proposal ->
                        proposal.failed(RejectReason.UNAVAILABLE, "the leader halted or closed before it applied it"));
    }
}
