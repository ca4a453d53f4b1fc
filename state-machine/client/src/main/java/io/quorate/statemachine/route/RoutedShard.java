package io.quorate.statemachine.route;

import io.quorate.statemachine.access.User;
import io.quorate.statemachine.client.ClientWorkers;
import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.RoutedHandle;
import io.quorate.statemachine.client.SendingThread;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.client.concurrent.Completions;
import io.quorate.statemachine.client.core.AppendOrder;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CallTag;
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
import java.util.stream.Stream;

/**
 * The shard of some keys, whichever that is at the time. The route is checked for each attempt. An outdated one is safe, because a shard
 * that loses any key takes no more writes.
 *
 * @param blocking true for the view that serves blocking calls, whose futures never reach the application
 */
record RoutedShard(
        Router router,
        List<Bytes> keys,
        Optional<IdempotencyKey> idempotencyKey,
        Optional<User> user,
        CallTag tag,
        boolean blocking)
        implements RoutedHandle {
    private interface Send<T> {
        CompletableFuture<T> to(ShardClient shard, Duration timeout);
    }

    @Override
    public ShardClient forRequestWith(List<Bytes> others) {
        return others.contains(keys.get(0))
                ? new RoutedShard(
                        router,
                        Stream.concat(keys.stream(), others.stream()).distinct().toList(),
                        idempotencyKey,
                        user,
                        tag,
                        blocking)
                : this;
    }

    @Override
    public ShardClient idempotent(IdempotencyKey other) {
        return new RoutedShard(router, keys, Optional.of(other), user, tag, blocking);
    }

    @Override
    public ShardClient tagged(CallTag other) {
        return new RoutedShard(router, keys, idempotencyKey, user, other, blocking);
    }

    @Override
    public ShardClient forUser(User other) {
        ClientWorkers.requireOfNode(router.client());
        return new RoutedShard(router, keys, idempotencyKey, Optional.of(other), tag, blocking);
    }

    /** @throws ReadUnavailableException unless one shard holds all keys */
    @Override
    public ShardId id() {
        List<ShardId> owners = owners(router.known());
        if (owners.size() > 1) {
            throw router.divided(owners);
        }
        return owners.get(0);
    }

    /** @throws ReadUnavailableException if a key has no shard */
    private List<ShardId> owners(KnownRoute route) {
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

    private CompletableFuture<AppendOutcome> route(Bytes command, Duration timeout, Send<AppendOutcome> send) {
        long deadlineNanos = ClientWorkers.deadlineAfter(timeout);
        RouteOrder.Call call = router.order().add(order(), command.length(), deadlineNanos);
        Send<AppendOutcome> keyed =
                (shard, left) -> send.to(idempotencyKey.map(shard::idempotent).orElse(shard), left);
        return begin(new Request<>(this, command.length(), deadlineNanos, Optional.of(call), keyed))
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
        return ask(query, timeout, (shard, left) -> shard.query(query, consistency, preference, left));
    }

    @Override
    public CompletableFuture<QueryResult> query(Bytes query, ReadPreference preference, Duration timeout) {
        return ask(query, timeout, (shard, left) -> shard.query(query, preference, left));
    }

    private CompletableFuture<QueryResult> ask(Bytes query, Duration timeout, Send<QueryResult> send) {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        return handOut(begin(new Request<>(this, query.length(), deadlineNanos, Optional.empty(), send)));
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
        return new RoutedShard(router, keys, idempotencyKey, user, tag, true);
    }

    /** Keeps the application's callbacks off the event loop and the threads of the router. */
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
        KnownRoute route = router.known();
        Optional<ShardId> first = route.shardOf(keys.get(0));
        if (first.isPresent() && keys.stream().skip(1).map(route::shardOf).allMatch(first::equals)) {
            return request.send(route);
        }
        return request.sendAfterRead(route); // it may have one by now
    }

    private static final class Request<T> extends RouterRequest<T> {
        private final RoutedShard handle;
        private final Optional<RouteOrder.Call> append;
        private final Send<T> send;

        /** @param append its place in the order of its keys; empty for a query */
        Request(RoutedShard handle, int bytes, long deadlineNanos, Optional<RouteOrder.Call> append, Send<T> send) {
            super(handle.router, bytes, deadlineNanos);
            this.handle = handle;
            this.append = append;
            this.send = send;
        }

        /** An idempotent append may have been applied before a split divided its keys. */
        @Override
        protected CompletableFuture<T> attempt(KnownRoute route) {
            List<ShardId> owners = handle.owners(route);
            boolean divided = owners.size() > 1;
            if (divided && (append.isEmpty() || handle.idempotencyKey.isEmpty())) {
                throw handle.router.divided(owners);
            }
            ShardId owner = owners.get(0);
            return append.isPresent() ? append.get().send(owner, () -> sendTo(owner, divided)) : sendTo(owner, divided);
        }

        private CompletableFuture<T> sendTo(ShardId owner, boolean divided) {
            try {
                ShardClient plain = ClientWorkers.direct(handle.router.client(), owner);
                ShardClient direct =
                        handle.user.map(plain::forUser).orElse(plain).tagged(handle.tag);
                ShardClient shard = append.isPresent() ? ClientWorkers.inOrder(direct, handle.order()) : direct;
                return send.to(divided ? shard.fenced(LogRecord.ONLY_AS_REPEAT) : shard, timeLeft());
            } catch (IllegalStateException closed) {
                return CompletableFuture.failedFuture(
                        new ReadUnavailableException(RejectReason.UNAVAILABLE, closed.getMessage()));
            }
        }

        @Override
        protected RouteRetry judge(KnownRoute route, T value, Throwable failure) {
            Optional<RejectReason> refusal = failure != null
                    ? unavailable(failure).map(ReadUnavailableException::reason)
                    : value instanceof Rejected rejected ? Optional.of(rejected.reason()) : Optional.empty();
            if (refusal.isEmpty()) {
                return RouteRetry.NONE;
            }
            List<ShardId> owners = handle.owners(route);
            RouteRetry retry = RouteRetry.after(refusal.get(), owners.size() > 1);
            if (retry == RouteRetry.DIVIDED) {
                throw handle.router.divided(owners);
            }
            if (retry != RouteRetry.NONE) {
                append.ifPresent(RouteOrder.Call::refused);
            }
            return retry;
        }
    }
}
