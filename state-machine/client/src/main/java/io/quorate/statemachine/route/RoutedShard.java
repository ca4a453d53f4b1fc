package io.quorate.statemachine.route;

import io.quorate.statemachine.client.ClientWorkers;
import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.RoutedHandle;
import io.quorate.statemachine.client.SendingThread;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.client.concurrent.Completions;
import io.quorate.statemachine.client.core.AppendOrder;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.statemachine.route.RouteWatch.Known;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.IdempotencyKey;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.WriteConcern;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The shard of some keys, whichever that is at the time. The route is checked for each attempt. An outdated one is safe, because a shard
 * that loses any key takes no more writes.
 *
 * @param blocking true for the view that serves blocking calls, whose futures never reach the application
 */
record RoutedShard(Router router, List<Bytes> keys, Optional<IdempotencyKey> idempotencyKey, boolean blocking)
        implements RoutedHandle {
    private static final long SHORTEST_NANOS = 1_000_000;

    /**
     * @param mayBeRepeat true if it may have been applied before a split divided its keys
     * @param append its place in the order of its keys; empty for a query
     */
    private record Request<T>(
            int bytes,
            long deadlineNanos,
            boolean mayBeRepeat,
            Optional<RouteOrder.Call> append,
            Send<T> send,
            Function<T, Optional<RejectReason>> refusal) {
        interface Send<T> {
            CompletableFuture<T> to(ShardClient shard, Duration timeout);
        }

        Duration left() {
            return timeLeft(deadlineNanos);
        }
    }

    static Duration timeLeft(long deadlineNanos) {
        return Duration.ofNanos(Math.max(SHORTEST_NANOS, deadlineNanos - System.nanoTime()));
    }

    @Override
    public ShardClient forRequestWith(List<Bytes> others) {
        return others.contains(keys.get(0))
                ? new RoutedShard(
                        router,
                        Stream.concat(keys.stream(), others.stream()).distinct().toList(),
                        idempotencyKey,
                        blocking)
                : this;
    }

    @Override
    public ShardClient idempotent(IdempotencyKey other) {
        return new RoutedShard(router, keys, Optional.of(other), blocking);
    }

    /** @throws ReadUnavailableException unless one shard holds all keys */
    @Override
    public ShardId id() {
        List<ShardId> owners = owners(router.watch().known());
        if (owners.size() > 1) {
            throw router.divided(owners);
        }
        return owners.get(0);
    }

    /** @throws ReadUnavailableException if a key has no shard */
    private List<ShardId> owners(Known route) {
        List<ShardId> owners = new ArrayList<>(1);
        for (Bytes key : keys) {
            ShardId owner = route.shardOf(key).orElseThrow(() -> router.nowhere(key));
            if (!owners.contains(owner)) {
                owners.add(owner);
            }
        }
        return owners;
    }

    @Override
    public Duration defaultTimeout() {
        return router.defaultTimeout();
    }

    @Override
    public CompletableFuture<AppendOutcome> append(Bytes command, Duration timeout) {
        return handOut(route(command, timeout, (shard, left) -> shard.append(command, left)));
    }

    @Override
    public CompletableFuture<AppendOutcome> append(Bytes command, WriteConcern concern, Duration timeout) {
        return handOut(route(command, timeout, (shard, left) -> shard.append(command, concern, left)));
    }

    private CompletableFuture<AppendOutcome> route(Bytes command, Duration timeout, Request.Send<AppendOutcome> send) {
        long deadlineNanos = ClientWorkers.deadlineAfter(timeout);
        RouteOrder.Call call = router.order().add(order(), command.length(), deadlineNanos);
        return begin(new Request<>(
                        command.length(),
                        deadlineNanos,
                        idempotencyKey.isPresent(),
                        Optional.of(call),
                        (shard, left) ->
                                send.to(idempotencyKey.map(shard::idempotent).orElse(shard), left),
                        outcome -> outcome instanceof Rejected rejected
                                ? Optional.of(rejected.reason())
                                : Optional.empty()))
                .exceptionally(failure -> {
                    ReadUnavailableException nowhere = unavailable(failure)
                            .orElseThrow(
                                    () -> new IllegalStateException("append failed other than by an outcome", failure));
                    return new Rejected(nowhere.reason(), nowhere.getMessage(), nowhere.owner());
                })
                .whenComplete((outcome, failure) -> call.end(outcome instanceof Rejected));
    }

    private AppendOrder order() {
        return blocking ? AppendOrder.of(keys).awaited() : AppendOrder.of(keys);
    }

    @Override
    public AppendOutcome appendAndWait(Bytes command) {
        router.client().requireMayWait();
        return blocking
                ? ClientWorkers.awaitAppend(SendingThread.send(() -> append(command)))
                : forBlockingCalls().appendAndWait(command);
    }

    @Override
    public AppendOutcome appendAndWait(Bytes command, WriteConcern concern, Duration timeout) {
        router.client().requireMayWait();
        return blocking
                ? ClientWorkers.awaitAppend(SendingThread.send(() -> append(command, concern, timeout)))
                : forBlockingCalls().appendAndWait(command, concern, timeout);
    }

    @Override
    public CompletableFuture<QueryResult> query(
            Bytes query, ReadConsistency consistency, ReadPreference preference, Duration timeout) {
        return handOut(begin(new Request<>(
                query.length(),
                System.nanoTime() + timeout.toNanos(),
                false,
                Optional.empty(),
                (shard, left) -> shard.query(query, consistency, preference, left),
                answer -> Optional.empty())));
    }

    @Override
    public CompletableFuture<QueryResult> query(Bytes query, ReadPreference preference, Duration timeout) {
        return handOut(begin(new Request<>(
                query.length(),
                System.nanoTime() + timeout.toNanos(),
                false,
                Optional.empty(),
                (shard, left) -> shard.query(query, preference, left),
                answer -> Optional.empty())));
    }

    @Override
    public QueryResult queryAndWait(Bytes query, ReadPreference preference, Duration timeout) {
        router.client().requireMayWait();
        return blocking
                ? ClientWorkers.awaitQuery(SendingThread.send(() -> query(query, preference, timeout)))
                : forBlockingCalls().queryAndWait(query, preference, timeout);
    }

    @Override
    public QueryResult queryAndWait(
            Bytes query, ReadConsistency consistency, ReadPreference preference, Duration timeout) {
        router.client().requireMayWait();
        return blocking
                ? ClientWorkers.awaitQuery(SendingThread.send(() -> query(query, consistency, preference, timeout)))
                : forBlockingCalls().queryAndWait(query, consistency, preference, timeout);
    }

    static Optional<ReadUnavailableException> unavailable(Throwable failure) {
        Throwable cause = Completions.cause(failure);
        return cause instanceof ReadUnavailableException unavailable ? Optional.of(unavailable) : Optional.empty();
    }

    private RoutedShard forBlockingCalls() {
        return new RoutedShard(router, keys, idempotencyKey, true);
    }

    /** Keeps the application's callbacks off the event loop and the threads of the route's watch. */
    private <T> CompletableFuture<T> handOut(CompletableFuture<T> answer) {
        return blocking ? answer : ClientWorkers.handOut(router.client(), answer);
    }

    private <T> CompletableFuture<T> begin(Request<T> request) {
        Optional<Rejected> full =
                blocking ? Optional.empty() : ClientWorkers.admitCallback(router.client(), request.deadlineNanos());
        if (full.isPresent()) {
            return CompletableFuture.failedFuture(
                    new ReadUnavailableException(full.get().reason(), full.get().message()));
        }
        Known route = router.watch().known();
        Optional<ShardId> first = route.shardOf(keys.get(0));
        if (first.isPresent() && keys.stream().skip(1).map(route::shardOf).allMatch(first::equals)) {
            return send(request, route);
        }
        // it may have one by now: after one look
        return router.watch()
                .another(route.version(), request.bytes(), System.nanoTime())
                .thenCompose(now -> send(request, now));
    }

    private <T> CompletableFuture<T> send(Request<T> request, Known route) {
        List<ShardId> owners;
        try {
            owners = owners(route);
        } catch (ReadUnavailableException nowhere) {
            return CompletableFuture.failedFuture(nowhere);
        }
        boolean divided = owners.size() > 1;
        if (divided && !request.mayBeRepeat()) {
            return CompletableFuture.failedFuture(router.divided(owners));
        }
        ShardId owner = owners.get(0);
        CompletableFuture<T> answer = request.append().isPresent()
                ? request.append().get().send(owner, () -> attempt(request, owner, divided))
                : attempt(request, owner, divided);
        return answer.handle((value, failure) -> {
                    Optional<RejectReason> refusal = failure == null
                            ? request.refusal().apply(value)
                            : unavailable(failure).map(ReadUnavailableException::reason);
                    return switch (refusal.map(reason -> RouteRetry.after(reason, divided))
                            .orElse(RouteRetry.NONE)) {
                        case NONE -> answer;
                        case IF_CHANGED -> sendByAnother(request, route, answer, System.nanoTime());
                        case AFTER_HAND_OVER -> sendByAnother(request, route, answer, request.deadlineNanos());
                        case DIVIDED -> CompletableFuture.<T>failedFuture(router.divided(owners));
                    };
                })
                .thenCompose(Function.identity());
    }

    private <T> CompletableFuture<T> attempt(Request<T> request, ShardId owner, boolean divided) {
        try {
            ShardClient direct = ClientWorkers.direct(router.client(), owner);
            ShardClient shard = request.append().isPresent() ? ClientWorkers.inOrder(direct, order()) : direct;
            return request.send().to(divided ? shard.fenced(LogRecord.ONLY_AS_REPEAT) : shard, request.left());
        } catch (IllegalStateException closed) {
            return CompletableFuture.failedFuture(
                    new ReadUnavailableException(RejectReason.UNAVAILABLE, closed.getMessage()));
        }
    }

    private <T> CompletableFuture<T> sendByAnother(
            Request<T> request, Known refused, CompletableFuture<T> refusal, long untilNanos) {
        request.append().ifPresent(RouteOrder.Call::refused);
        return router.watch()
                .another(refused.version(), request.bytes(), untilNanos)
                .thenCompose(now -> now.version() == refused.version() ? refusal : send(request, now));
    }
}
