package io.quorate.server.api;

import io.quorate.server.http.HttpProblem;
import io.quorate.statemachine.client.concurrent.Completions;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Finds the shards that have no replica on this node. All requests for a shard share one lookup, and its result serves for a second.
 * A shard in steady use is looked up again before that, so that its requests do not wait. Thread-safe; it never blocks.
 */
final class RemoteShards {
    static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(1);
    static final long REFRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(800);

    private record Known(ShardDescriptor descriptor, long atNanos) {}

    private final Function<ShardId, CompletableFuture<ShardDescriptor>> finder;
    private final LongSupplier nanos;

    // Guarded by this.
    private final Map<ShardId, Known> known = new HashMap<>();
    private final Map<ShardId, CompletableFuture<ShardDescriptor>> lookups = new HashMap<>();

    RemoteShards(Function<ShardId, CompletableFuture<ShardDescriptor>> finder, LongSupplier nanos) {
        this.finder = finder;
        this.nanos = nanos;
    }

    synchronized CompletableFuture<ShardDescriptor> find(ShardId shard) {
        boolean running = lookups.containsKey(shard);
        Known last = known.get(shard);
        if (last != null && (running || age(last) < VALID_NANOS)) {
            if (age(last) >= REFRESH_NANOS) {
                lookUp(shard);
            }
            return CompletableFuture.completedFuture(last.descriptor());
        }
        known.keySet().removeIf(other -> age(known.get(other)) >= VALID_NANOS && !lookups.containsKey(other));
        // A lookup that began before this request may have missed a shard that the caller has just created.
        return lookUp(shard)
                .exceptionallyCompose(failure ->
                        running && Completions.cause(failure) instanceof HttpProblem problem && problem.status() == 404
                                ? lookUp(shard)
                                : CompletableFuture.failedFuture(failure));
    }

    /** Forgets all results, including those of running lookups. */
    synchronized void clear() {
        known.clear();
        lookups.clear();
    }

    private long age(Known result) {
        return nanos.getAsLong() - result.atNanos();
    }

    private synchronized CompletableFuture<ShardDescriptor> lookUp(ShardId shard) {
        if (lookups.containsKey(shard)) {
            return lookups.get(shard);
        }
        CompletableFuture<ShardDescriptor> started = finder.apply(shard);
        CompletableFuture<ShardDescriptor> lookup = new CompletableFuture<>();
        lookups.put(shard, lookup);
        started.whenComplete((found, failure) -> {
            finish(shard, lookup, Optional.ofNullable(found));
            if (failure == null) {
                lookup.complete(found);
            } else {
                lookup.completeExceptionally(failure);
            }
        });
        return lookup;
    }

    private synchronized void finish(
            ShardId shard, CompletableFuture<ShardDescriptor> lookup, Optional<ShardDescriptor> found) {
        if (lookups.remove(shard, lookup)) {
            known.remove(shard);
            found.ifPresent(descriptor -> known.put(shard, new Known(descriptor, nanos.getAsLong())));
        }
    }
}
