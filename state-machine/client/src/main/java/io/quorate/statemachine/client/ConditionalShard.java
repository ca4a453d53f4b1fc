package io.quorate.statemachine.client;

import io.quorate.statemachine.access.User;
import io.quorate.statemachine.client.core.AppendConditions;
import io.quorate.statemachine.client.core.AppendOrder;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CallTag;
import io.quorate.wal.log.FencingToken;
import io.quorate.wal.log.IdempotencyKey;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.WriteConcern;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A view of a handle that adds conditions or keys to each append, in the same writer session. */
record ConditionalShard(ShardHandle shard, ClientLoop loop, AppendConditions conditions, AppendOrder order)
        implements ShardClient {
    @Override
    public ShardId id() {
        return shard.id();
    }

    @Override
    public Duration defaultTimeout() {
        return shard.defaultTimeout();
    }

    @Override
    public ShardClient fenced(FencingToken other) {
        return new ConditionalShard(shard, loop, conditions.with(other), order);
    }

    @Override
    public ShardClient forUser(User user) {
        return new ConditionalShard(shard, loop, conditions.forwardedFor(shard.callerOf(user)), order);
    }

    @Override
    public ShardClient tagged(CallTag tag) {
        return new ConditionalShard(shard, loop, conditions.tagged(tag), order);
    }

    @Override
    public ShardClient idempotent(IdempotencyKey key) {
        return new ConditionalShard(shard, loop, conditions.with(key), order);
    }

    @Override
    public ShardClient orderedBy(Collection<Bytes> keys) {
        return new ConditionalShard(shard, loop, conditions, AppendOrder.of(keys));
    }

    @Override
    public CompletableFuture<AppendOutcome> append(Bytes command, Duration timeout) {
        return shard.submit(command, conditions.defaultConcern(), conditions, order, timeout, loop.newFuture());
    }

    @Override
    public CompletableFuture<AppendOutcome> append(Bytes command, WriteConcern concern, Duration timeout) {
        return shard.submit(command, Optional.of(concern), conditions, order, timeout, loop.newFuture());
    }

    @Override
    public AppendOutcome appendAndWait(Bytes command) {
        return new DirectShard(shard, conditions, order.awaited()).appendAndWait(command);
    }

    @Override
    public AppendOutcome appendAndWait(Bytes command, WriteConcern concern, Duration timeout) {
        return new DirectShard(shard, conditions, order.awaited()).appendAndWait(command, concern, timeout);
    }

    @Override
    public CompletableFuture<QueryResult> query(
            Bytes query, ReadConsistency consistency, ReadPreference preference, Duration timeout) {
        return shard.ask(
                conditions.named(query),
                conditions.tag(),
                Optional.of(consistency),
                preference,
                timeout,
                loop.newFuture());
    }

    @Override
    public CompletableFuture<QueryResult> query(Bytes query, ReadPreference preference, Duration timeout) {
        return shard.ask(
                conditions.named(query), conditions.tag(), Optional.empty(), preference, timeout, loop.newFuture());
    }

    @Override
    public QueryResult queryAndWait(Bytes query, ReadPreference preference, Duration timeout) {
        return new DirectShard(shard, conditions, order).queryAndWait(query, preference, timeout);
    }

    @Override
    public QueryResult queryAndWait(
            Bytes query, ReadConsistency consistency, ReadPreference preference, Duration timeout) {
        return new DirectShard(shard, conditions, order).queryAndWait(query, consistency, preference, timeout);
    }
}
