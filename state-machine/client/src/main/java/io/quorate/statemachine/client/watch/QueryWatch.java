package io.quorate.statemachine.client.watch;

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
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Follows the result of a read. It reads, waits at each shard that has answered until that answer may have changed, and reads again. The
 * reads are linearizable and never overlap, so no result is older than the one before. It has no thread, and does nothing between a result
 * and the next call of {@link #next}. Thread-safe.
 *
 * @param <T> results are compared with {@code equals}
 */
public final class QueryWatch<T> implements AutoCloseable {
    /** The time between reads while waits keep failing. */
    private static final long POLL_MILLIS = 500;

    /** No shard notices a range that is added to a route, so a quiet watch reads again after so many waits of each shard. */
    private static final int MAX_RENEWALS = 8;

    /** One read, with its own routing and retries. */
    @FunctionalInterface
    public interface Read<T> {
        /** @param watched wraps each shard whose answer the result depends on. Such a shard gets one query */
        CompletableFuture<T> run(UnaryOperator<ShardClient> watched);
    }

    private record Wanted<T, R>(CompletableFuture<R> future, Function<T, R> conversion) {
        /** Returns false if the caller has given up. */
        boolean take(T result) {
            try {
                return future.complete(conversion.apply(result));
            } catch (RuntimeException e) {
                return future.completeExceptionally(e);
            }
        }
    }

    private final Read<T> read;

    // Guarded by this. No future is completed under the lock.
    private final Map<ShardId, ShardWait> waits = new HashMap<>();
    private final Set<ShardWait> sent = Collections.newSetFromMap(new IdentityHashMap<>());
    private Wanted<T, ?> wanted = new Wanted<T, T>(CompletableFuture.completedFuture(null), Function.identity());
    private Optional<T> last = Optional.empty();

    /** The last result, until a caller has it. A caller whose timeouts are shorter than a read would otherwise never get one. */
    private Optional<T> untaken = Optional.empty();

    private boolean stale = true;
    private boolean busy;
    private boolean admitted;
    private boolean lastWaitFailed;
    private int renewals;
    private boolean closed;

    public QueryWatch(Read<T> read) {
        this.read = read;
    }

    /**
     * Returns the present result at first, and then the next that differs from the last. It cancels the future of an earlier call. A caller
     * that cancels the future, or lets it time out, misses nothing. The future fails as the read does, or with {@code QUEUE_FULL} if a node
     * has no room for a new watcher, and the next call then tries again.
     */
    public CompletableFuture<T> next() {
        return next(Function.identity());
    }

    /** Does the same, and converts the result. If that throws, the future fails and the result counts as taken. */
    public <R> CompletableFuture<R> next(Function<T, R> conversion) {
        Wanted<T, R> next = new Wanted<>(new CompletableFuture<>(), conversion);
        Wanted<T, ?> earlier;
        synchronized (this) {
            earlier = wanted;
            wanted = next;
        }
        earlier.future.cancel(false);
        advance();
        return next.future;
    }

    /** Makes the watch read again without waiting for a change, as soon as a caller waits and no read is under way. */
    public void refresh() {
        synchronized (this) {
            stale = true;
        }
        advance();
    }

    /** Takes the next step, if a caller waits and no other step is under way. */
    private void advance() {
        List<Runnable> steps = new ArrayList<>();
        synchronized (this) {
            Wanted<T, ?> next = wanted;
            if (closed) {
                steps.add(() -> next.future.cancel(false));
            } else if (next.future.isDone() || busy) {
                return;
            } else if (untaken.isPresent()) {
                T result = untaken.get();
                busy = true;
                steps.add(() -> offer(result, next));
            } else if (stale) {
                stale = false;
                busy = true;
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
                        received(result, seen);
                    } else {
                        fail(Completions.cause(failure), true);
                    }
                });
    }

    private void received(T result, Map<ShardId, ShardWait> seen) {
        synchronized (this) {
            busy = false;
            renewals = 0;
            // A wait that is still at its replica serves the next round too.
            waits.keySet().retainAll(seen.keySet());
            seen.forEach((shard, wait) ->
                    waits.merge(shard, wait, (old, now) -> sent.contains(old) && old.isSameAs(now) ? old : now));
            if (!last.equals(Optional.of(result))) {
                last = Optional.of(result);
                untaken = last;
            }
        }
        advance();
    }

    private void offer(T result, Wanted<T, ?> next) {
        boolean taken = next.take(result);
        synchronized (this) {
            busy = false;
            untaken = taken ? Optional.empty() : untaken;
        }
        advance();
    }

    private void fail(Throwable cause, boolean endsRead) {
        Wanted<T, ?> next;
        synchronized (this) {
            busy &= !endsRead;
            stale = true;
            next = wanted;
        }
        next.future.completeExceptionally(cause);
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
