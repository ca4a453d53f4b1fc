package io.quorate.statemachine.route;

import io.quorate.statemachine.client.ClientWorkers;
import io.quorate.statemachine.route.RouteWatch.Known;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.HashRing;
import io.quorate.topology.route.Route;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/**
 * Reads all shards of one version of a route. A shard that has lost a key refuses linearizable reads, and a half knows its keys before it
 * serves one. So if all shards of a version answer, each key had exactly one owner among them.
 *
 * @param bytes what the request keeps while it waits for another route
 * @param reader reads one shard within the time that is left
 */
record RouteRead<T>(
        Router router, int bytes, long deadlineNanos, BiFunction<ShardId, Duration, CompletableFuture<T>> reader) {
    /** Begins the read. Its future may complete on the event loop. */
    CompletableFuture<Map<ShardId, T>> begin() {
        Known known = router.watch().known();
        if (known.route().filter(RouteRead::hasAllKeys).isPresent()) {
            return readAll(known);
        }
        // A gap can get a shard without any other shard refusing a request, so only the metadata shows that.
        return router.watch().another(known.version(), bytes, System.nanoTime()).thenCompose(this::readAll);
    }

    /** Begins the read, and returns a future whose callbacks may block. */
    CompletableFuture<Map<ShardId, T>> handOut() {
        return ClientWorkers.admitCallback(router.client(), deadlineNanos)
                .map(full -> CompletableFuture.<Map<ShardId, T>>failedFuture(
                        new ReadUnavailableException(full.reason(), full.message())))
                .orElseGet(() -> ClientWorkers.handOut(router.client(), begin()));
    }

    private static boolean hasAllKeys(Route route) {
        return !new HashRing(List.of(ShardId.METADATA)).leavesOut(route);
    }

    private CompletableFuture<Map<ShardId, T>> readAll(Known known) {
        if (known.route().isEmpty()) {
            return CompletableFuture.failedFuture(router.nowhere(Bytes.EMPTY));
        }
        Map<ShardId, CompletableFuture<T>> answers = new LinkedHashMap<>();
        known.route().get().shards().forEach(shard -> answers.put(shard, read(shard)));
        return CompletableFuture.allOf(answers.values().toArray(CompletableFuture<?>[]::new))
                .thenApply(answered -> collect(answers))
                .exceptionallyCompose(failure -> repeat(known, failure));
    }

    private CompletableFuture<T> read(ShardId shard) {
        try {
            return reader.apply(shard, RoutedShard.timeLeft(deadlineNanos));
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(
                    router.client().isClosed()
                            ? new ReadUnavailableException(RejectReason.UNAVAILABLE, "the client is closed")
                            : e);
        }
    }

    private Map<ShardId, T> collect(Map<ShardId, CompletableFuture<T>> answers) {
        Map<ShardId, T> values = new LinkedHashMap<>();
        answers.forEach((shard, answer) -> values.put(shard, answer.join()));
        return Collections.unmodifiableMap(values);
    }

    /** No answer is kept, because the new route may give further keys to a shard that has answered. */
    private CompletableFuture<Map<ShardId, T>> repeat(Known refused, Throwable failure) {
        if (RoutedShard.unavailable(failure)
                .map(ReadUnavailableException::reason)
                .filter(reason -> RouteRetry.after(reason, false) == RouteRetry.AFTER_HAND_OVER)
                .isEmpty()) {
            return CompletableFuture.failedFuture(failure);
        }
        return router.watch()
                .another(refused.version(), bytes, deadlineNanos)
                .thenCompose(now ->
                        now.version() == refused.version() ? CompletableFuture.failedFuture(failure) : readAll(now));
    }
}
