package io.quorate.statemachine.route;

import io.quorate.statemachine.client.ClientWorkers;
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
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/**
 * Reads all shards of one version of a route. A shard that has lost a key refuses linearizable reads, and a half knows its keys before it
 * serves one. So if all shards of a version answer, each key had exactly one owner among them.
 * After a refusal no answer is kept, because the new route may give further keys to a shard that has answered.
 */
final class RouteRead<T> extends RouterRequest<Map<ShardId, T>> {
    private final Router router;
    private final BiFunction<ShardId, Duration, CompletableFuture<T>> reader;

    /** @param reader reads one shard within the time that is left */
    RouteRead(
            Router router, int bytes, long deadlineNanos, BiFunction<ShardId, Duration, CompletableFuture<T>> reader) {
        super(router, bytes, deadlineNanos);
        this.router = router;
        this.reader = reader;
    }

    /** Begins the read. Its future may complete on the event loop. */
    CompletableFuture<Map<ShardId, T>> begin() {
        KnownRoute known = router.known();
        // A gap can get a shard without any other shard refusing a request, so only the metadata shows that.
        return known.route().filter(RouteRead::hasAllKeys).isPresent() ? send(known) : sendAfterRead(known);
    }

    /** Begins the read, and returns a future whose callbacks may block. */
    CompletableFuture<Map<ShardId, T>> handOut() {
        return ClientWorkers.admitCallback(router.client(), deadlineNanos())
                .map(full -> CompletableFuture.<Map<ShardId, T>>failedFuture(
                        new ReadUnavailableException(full.reason(), full.message())))
                .orElseGet(() -> ClientWorkers.handOut(router.client(), begin()));
    }

    private static boolean hasAllKeys(Route route) {
        return !new HashRing(List.of(ShardId.METADATA)).leavesOut(route);
    }

    @Override
    protected CompletableFuture<Map<ShardId, T>> attempt(KnownRoute known) {
        Route route = known.route().orElseThrow(() -> router.nowhere(Bytes.EMPTY));
        Map<ShardId, CompletableFuture<T>> answers = new LinkedHashMap<>();
        route.shards().forEach(shard -> answers.put(shard, read(shard)));
        return CompletableFuture.allOf(answers.values().toArray(CompletableFuture<?>[]::new))
                .thenApply(answered -> collect(answers));
    }

    /** A shard's refusal of single keys says nothing about a route whose shards are all asked. */
    @Override
    protected RouteRetry judge(KnownRoute route, Map<ShardId, T> answers, Throwable failure) {
        return Optional.ofNullable(failure)
                .flatMap(RoutedShard::unavailable)
                .map(refusal -> RouteRetry.after(refusal.reason(), false))
                .filter(RouteRetry.AFTER_HAND_OVER::equals)
                .orElse(RouteRetry.NONE);
    }

    private CompletableFuture<T> read(ShardId shard) {
        try {
            return reader.apply(shard, timeLeft());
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
}
