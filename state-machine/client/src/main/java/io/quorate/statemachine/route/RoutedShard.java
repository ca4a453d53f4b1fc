package io.quorate.statemachine.route;

import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.concurrent.Completions;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.statemachine.route.RouteWatch.Known;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.IdempotencyKey;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.WriteConcern;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The shard of one key, whichever that is at the time. */
record RoutedShard(Router router, Bytes key, Optional<IdempotencyKey> idempotencyKey) implements ShardClient {
    private static final long SHORTEST_NANOS = 1_000_000;

    /** A request to one shard or another. */
    private record Request<T>(
            int bytes, long deadlineNanos, Send<T> send, Function<T, Optional<RejectReason>> refusal) {
        interface Send<T> {
            CompletableFuture<T> to(ShardClient shard, Duration timeout);
        }

        Duration left() {
            return Duration.ofNanos(Math.max(SHORTEST_NANOS, deadlineNanos - System.nanoTime()));
        }
    }

    RoutedShard(Router router, Bytes key) {
        this(router, key, Optional.empty());
    }

    @Override
    public ShardClient idempotent(IdempotencyKey other) {
        return new RoutedShard(router, key, Optional.of(other));
    }

    /** @throws ReadUnavailableException if no shard holds the key */
    @Override
    public ShardId id() {
        return router.shardOf(key).orElseThrow(() -> router.nowhere(key));
    }

    @Override
    public Duration defaultTimeout() {
        return router.defaultTimeout();
    }

    @Override
    public CompletableFuture<AppendOutcome> append(Bytes command, Duration timeout) {
        return route(command, timeout, (shard, left) -> shard.append(command, left));
    }

    @Override
    public CompletableFuture<AppendOutcome> append(Bytes command, WriteConcern concern, Duration timeout) {
        return route(command, timeout, (shard, left) -> shard.append(command, concern, left));
    }

    private CompletableFuture<AppendOutcome> route(Bytes command, Duration timeout, Request.Send<AppendOutcome> send) {
        return begin(new Request<>(
                        command.length(),
                        System.nanoTime() + timeout.toNanos(),
                        (shard, left) ->
                                send.to(idempotencyKey.map(shard::idempotent).orElse(shard), left),
                        outcome -> outcome instanceof Rejected rejected
                                ? Optional.of(rejected.reason())
                                : Optional.empty()))
                .exceptionally(failure -> {
                    ReadUnavailableException nowhere = unavailable(failure)
                            .orElseThrow(
                                    () -> new IllegalStateException("append failed other than by an outcome", failure));
                    return new Rejected(nowhere.reason(), nowhere.getMessage());
                });
    }

    @Override
    public AppendOutcome appendAndWait(Bytes command) {
        router.client().requireMayWait();
        return ShardClient.super.appendAndWait(command);
    }

    @Override
    public AppendOutcome appendAndWait(Bytes command, WriteConcern concern, Duration timeout) {
        router.client().requireMayWait();
        return ShardClient.super.appendAndWait(command, concern, timeout);
    }

    @Override
    public CompletableFuture<QueryResult> query(
            Bytes query, ReadConsistency consistency, ReadPreference preference, Duration timeout) {
        return begin(new Request<>(
                query.length(),
                System.nanoTime() + timeout.toNanos(),
                (shard, left) -> shard.query(query, consistency, preference, left),
                answer -> Optional.empty()));
    }

    @Override
    public CompletableFuture<QueryResult> query(Bytes query, ReadPreference preference, Duration timeout) {
        return begin(new Request<>(
                query.length(),
                System.nanoTime() + timeout.toNanos(),
                (shard, left) -> shard.query(query, preference, left),
                answer -> Optional.empty()));
    }

    @Override
    public QueryResult queryAndWait(Bytes query, ReadPreference preference, Duration timeout) {
        router.client().requireMayWait();
        return ShardClient.super.queryAndWait(query, preference, timeout);
    }

    @Override
    public QueryResult queryAndWait(
            Bytes query, ReadConsistency consistency, ReadPreference preference, Duration timeout) {
        router.client().requireMayWait();
        return ShardClient.super.queryAndWait(query, consistency, preference, timeout);
    }

    private static Optional<ReadUnavailableException> unavailable(Throwable failure) {
        Throwable cause = Completions.cause(failure);
        return cause instanceof ReadUnavailableException unavailable ? Optional.of(unavailable) : Optional.empty();
    }

    private <T> CompletableFuture<T> begin(Request<T> request) {
        Known route = router.watch().known();
        if (route.shardOf(key).isPresent()) {
            return send(request, route);
        }
        // it may have one by now: after one look
        return router.watch()
                .another(route.version(), request.bytes(), System.nanoTime())
                .thenCompose(now -> send(request, now));
    }

    private <T> CompletableFuture<T> send(Request<T> request, Known route) {
        Optional<ShardId> shard = route.shardOf(key);
        if (shard.isEmpty()) {
            return CompletableFuture.failedFuture(router.nowhere(key));
        }
        CompletableFuture<T> answer;
        try {
            answer = request.send().to(router.client().shard(shard.get()), request.left());
        } catch (IllegalStateException closed) {
            return CompletableFuture.failedFuture(
                    new ReadUnavailableException(RejectReason.UNAVAILABLE, closed.getMessage()));
        }
        return answer.handle((value, failure) -> {
                    Optional<RejectReason> refusal = failure == null
                            ? request.refusal().apply(value)
                            : unavailable(failure).map(ReadUnavailableException::reason);
                    if (refusal.equals(Optional.of(RejectReason.WRONG_SHARD))) {
                        // No hand-over is to be waited for, but the route may have changed.
                        return sendByAnother(request, route, answer, System.nanoTime());
                    }
                    // certainly not logged, by a shard that may be handing its keys over
                    boolean handsOver = refusal.filter(
                                    reason -> reason == RejectReason.STANDBY || reason == RejectReason.UNKNOWN_SHARD)
                            .isPresent();
                    return handsOver ? sendByAnother(request, route, answer, request.deadlineNanos()) : answer;
                })
                .thenCompose(Function.identity());
    }

    private <T> CompletableFuture<T> sendByAnother(
            Request<T> request, Known refused, CompletableFuture<T> refusal, long untilNanos) {
        return router.watch()
                .another(refused.version(), request.bytes(), untilNanos)
                .thenCompose(now -> now.version() == refused.version() ? refusal : send(request, now));
    }
}
