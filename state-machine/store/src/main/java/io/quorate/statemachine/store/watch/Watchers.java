package io.quorate.statemachine.store.watch;

import io.quorate.statemachine.client.concurrent.DeferredWakeups;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * The queries that wait at one replica for a write to what they have read. Thread-safe.
 *
 * <p>No write is missed. A waiter begins to collect written keys before its query takes a snapshot, and a batch is reported after the store
 * has it. So each batch is in the snapshot, among the collected keys, or looked up in the index. A needless wake-up is harmless.
 */
public final class Watchers {
    /** A query during which more keys are written is woken without a comparison. */
    private static final int MAX_COLLECTED_KEYS = 16_384;

    private final Set<Waiter> all = new HashSet<>();
    private final Set<Waiter> reading = new HashSet<>();
    private final Set<Waiter> ofAnyBatch = new HashSet<>();
    private final SpanIndex<Waiter> index = new SpanIndex<>();
    private volatile int count;
    private volatile Executor executor = Runnable::run;

    /** One query's place. Its methods are called in their order, but any step before {@link #leave} may be left out. */
    public final class Waiter {
        private final Runnable wake;
        private List<Bytes> collected = List.of();
        private Collection<ReadSet.Span> spans = List.of();
        private boolean sawBatch;
        private boolean done;

        private Waiter(Runnable wake) {
            this.wake = wake;
        }

        /** Call this before the query takes its snapshot. */
        public void beginRead() {
            synchronized (Watchers.this) {
                if (!done) {
                    collected = new ArrayList<>();
                    reading.add(this);
                }
            }
        }

        /** Waits for a write to what the query has read, which may have happened already. Until this call, each batch costs a copy. */
        public void await(ReadSet read) {
            List<Bytes> written;
            boolean missed;
            synchronized (Watchers.this) {
                reading.remove(this);
                if (done) {
                    return;
                }
                spans = read.spans();
                spans.forEach(span -> index.add(span, this));
                written = collected;
                collected = List.of();
                missed = sawBatch && !read.isKnown();
                if (!read.isKnown()) {
                    ofAnyBatch.add(this);
                }
            }
            if (missed || read.containsAny(written)) { // The thread that applies must not wait for this comparison.
                List<Waiter> woken = new ArrayList<>();
                synchronized (Watchers.this) {
                    end(woken);
                }
                wake(woken);
            }
        }

        public void leave() {
            synchronized (Watchers.this) {
                done = true;
                all.remove(this);
                reading.remove(this);
                ofAnyBatch.remove(this);
                spans.forEach(span -> index.remove(span, this));
                count = all.size();
            }
        }

        private void collect(Collection<Bytes> keys, List<Waiter> woken) {
            sawBatch = true;
            if (collected.size() + keys.size() > MAX_COLLECTED_KEYS) {
                end(woken);
            } else {
                collected.addAll(keys);
            }
        }

        private void end(List<Waiter> woken) {
            if (!done) {
                done = true;
                woken.add(this);
            }
        }
    }

    /** Sets where waiters are woken, so that the thread that applies only looks them up. */
    public void wakeOn(Executor other) {
        executor = other;
    }

    public boolean isEmpty() {
        return count == 0;
    }

    /** @param wake runs at most once, and must not block */
    public synchronized Waiter enter(Runnable wake) {
        Waiter waiter = new Waiter(wake);
        all.add(waiter);
        count = all.size();
        return waiter;
    }

    /**
     * Reports a batch that the store now has.
     *
     * @param keys the application's keys that it has changed; empty if they are too many to list
     */
    public void written(Optional<Set<Bytes>> keys) {
        if (keys.isEmpty()) {
            wakeAll();
        } else if (!isEmpty()) {
            List<Waiter> woken = new ArrayList<>();
            synchronized (this) {
                reading.forEach(waiter -> waiter.collect(keys.get(), woken));
                ofAnyBatch.forEach(waiter -> waiter.end(woken));
                keys.get().forEach(key -> index.take(key, waiter -> waiter.end(woken)));
            }
            wake(woken);
        }
    }

    /** Reports a change of the replica that may concern any query. */
    public void wakeAll() {
        List<Waiter> woken = new ArrayList<>();
        synchronized (this) {
            all.forEach(waiter -> waiter.end(woken));
        }
        wake(woken);
    }

    private void wake(List<Waiter> woken) {
        if (!woken.isEmpty()) {
            Runnable task = () -> DeferredWakeups.during(() -> woken.forEach(waiter -> waiter.wake.run()));
            try {
                executor.execute(task);
            } catch (RejectedExecutionException nodeIsClosing) {
                task.run();
            }
        }
    }
}
