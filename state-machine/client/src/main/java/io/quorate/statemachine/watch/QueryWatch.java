package io.quorate.statemachine.watch;

import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.client.concurrent.Completions;
import io.quorate.statemachine.client.wire.WaitQuery.Outcome;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * Follows the result of a read. It reads, waits at each shard that has answered until that answer may have changed, and reads again. The
 * reads are linearizable and never overlap, so no result is older than the one before. It has no thread, and does nothing between a result
 * and the next call of {@link #next}. Thread-safe.
 *
 * @param <T> results are compared with {@code equals}
 */
public final class QueryWatch<T> implements AutoCloseable {
    /** The time between reads while waits keep failing, as they do at a node of 0.8. */
    private static final long POLL_MILLIS = 500;

    /** No shard notices a range that is added to a route, so a quiet watch reads again after so many waits of each shard. */
    private static final int MAX_RENEWALS = 8;

    /** One read, with its own routing and retries. */
    @FunctionalInterface
    public interface Read<T> {
        /** @param watched wraps each shard whose answer the result depends on. Such a shard gets one query */
        CompletableFuture<T> run(UnaryOperator<ShardClient> watched);
    }

    private final Read<T> read;

    // Guarded by this. No future is completed under the lock.
    private final Map<ShardId, ShardWait> waits = new HashMap<>();
    private final Set<ShardWait> sent = Collections.newSetFromMap(new IdentityHashMap<>());
    private CompletableFuture<T> wanted = CompletableFuture.completedFuture(null);
    private Optional<T> delivered = Optional.empty();
    private boolean stale = true;
    private boolean reading;
    private boolean admitted;
    private boolean lastWaitFailed;
    private int renewals;
    private boolean closed;

    public QueryWatch(Read<T> read) {
        this.read = read;
    }

    /**
     * Returns the present result at first, and then the next that differs from the last. Until the future is done, each call returns the same
     * one. A caller that cancels it, or lets it time out, misses nothing. It fails as the read does, or with {@code QUEUE_FULL} if a node has
     * no room for a new watcher, and the next call then tries again.
     */
    public CompletableFuture<T> next() {
        CompletableFuture<T> next;
        synchronized (this) {
            if (wanted.isDone()) {
                wanted = new CompletableFuture<>();
            }
            next = wanted;
        }
        advance();
        return next;
    }

    /** Takes the next step, if a caller waits and no read is under way. */
    private void advance() {
        List<Runnable> steps = new ArrayList<>();
        synchronized (this) {
            CompletableFuture<T> next = wanted;
            if (closed) {
                steps.add(() -> next.cancel(false));
            } else if (next.isDone() || reading) {
                return;
            } else if (stale) {
                stale = false;
                reading = true;
                steps.add(this::read);
            } else {
                boolean first = !admitted;
                waits.forEach((shard, wait) -> {
                    if (sent.add(wait)) {
                        steps.add(
                                () -> wait.send(first).whenComplete((outcome, failure) -> ended(shard, wait, outcome)));
                    }
                });
            }
        }
        steps.forEach(Runnable::run);
    }

    private void read() {
        Map<ShardId, ShardWait> seen = new ConcurrentHashMap<>();
        CompletableFuture.completedFuture(read)
                .thenCompose(each -> each.run(shard -> new ObservedShard(shard, seen)))
                .whenComplete((result, failure) -> {
                    if (failure == null) {
                        deliver(Optional.of(result), seen);
                    } else {
                        fail(Completions.cause(failure), true);
                    }
                });
    }

    private void deliver(Optional<T> result, Map<ShardId, ShardWait> seen) {
        Optional<T> before;
        CompletableFuture<T> next;
        synchronized (this) {
            reading = false;
            renewals = 0;
            // A wait that is still at its replica serves the next round too.
            waits.keySet().retainAll(seen.keySet());
            seen.forEach((shard, wait) ->
                    waits.merge(shard, wait, (old, now) -> sent.contains(old) && old.isSameAs(now) ? old : now));
            before = delivered;
            delivered = result.equals(before) ? before : result;
            next = wanted;
        }
        if (!result.equals(before) && !next.complete(result.orElseThrow())) {
            synchronized (this) { // The caller has given up, and gets a fresh result when it asks again.
                delivered = delivered == result ? before : delivered;
                stale = true;
            }
        }
        advance();
    }

    private void fail(Throwable cause, boolean endsRead) {
        CompletableFuture<T> next;
        synchronized (this) {
            reading &= !endsRead;
            stale = true;
            next = wanted;
        }
        next.completeExceptionally(cause);
        advance();
    }

    /** @param outcome null if the wait has failed. The read that follows then meets the same cause, and handles or reports it */
    private void ended(ShardId shard, ShardWait wait, Outcome outcome) {
        boolean failed = outcome == null || outcome == Outcome.FULL;
        boolean refused;
        boolean pauses;
        synchronized (this) {
            refused = outcome == Outcome.FULL && !admitted;
            pauses = failed && lastWaitFailed && !refused;
            admitted |= !failed;
            lastWaitFailed = failed;
        }
        if (pauses) {
            new CompletableFuture<Void>()
                    .completeOnTimeout(null, POLL_MILLIS, TimeUnit.MILLISECONDS)
                    .thenRun(() -> resume(wait, true));
        } else if (refused) {
            synchronized (this) {
                sent.remove(wait);
            }
            fail(noRoom(shard), false);
        } else {
            resume(wait, outcome != Outcome.UNCHANGED);
        }
    }

    private static ReadUnavailableException noRoom(ShardId shard) {
        return new ReadUnavailableException(
                RejectReason.QUEUE_FULL,
                "the node that serves shard " + shard + " has as many watchers as its heap allows;"
                        + " close some, or watch on other replicas");
    }

    private void resume(ShardWait wait, boolean changed) {
        synchronized (this) {
            sent.remove(wait);
            boolean current = waits.values().stream().anyMatch(each -> each == wait);
            stale |= current && (changed || ++renewals > MAX_RENEWALS * waits.size());
        }
        advance();
    }

    /** Cancels the future of {@link #next}, and all later ones. The replicas drop their waits when those time out. */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        advance();
    }
}
