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
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A view of a handle whose futures complete in a turn of the client. It serves blocking calls, and Quorate's own code that never blocks. That code
 * calls for many independent users, so the view ignores {@link #orderedBy}.
 */
record DirectShard(ShardHandle shard, AppendConditions conditions, AppendOrder order) implements ShardClient {
    @Override
    public ShardId id() {
        return shard.id();
    }

    @Override
    public Duration defaultTimeout() {
        return shard.defaultTimeout();
    }

    @Override
    public ShardClient fenced(FencingToken token) {
        return new DirectShard(shard, conditions.with(token), order);
    }

    @Override
    public ShardClient forUser(User user) {
        return new DirectShard(shard, conditions.forwardedFor(shard.callerOf(user)), order);
    }

    @Override
    public ShardClient tagged(CallTag tag) {
        return tag == conditions.tag() ? this : new DirectShard(shard, conditions.tagged(tag), order);
    }

    @Override
    public ShardClient idempotent(IdempotencyKey key) {
        return new DirectShard(shard, conditions.with(key), order);
    }

    @Override
    public CompletableFuture<AppendOutcome> append(Bytes command, Duration timeout) {
        return shard.submit(
                command, conditions.defaultConcern(), conditions, order, timeout, new CompletableFuture<>());
    }

    @Override
    public CompletableFuture<AppendOutcome> append(Bytes command, WriteConcern concern, Duration timeout) {
        return shard.submit(command, Optional.of(concern), conditions, order, timeout, new CompletableFuture<>());
    }

    @Override
    public CompletableFuture<QueryResult> query(Bytes query, ReadPreference preference, Duration timeout) {
        return shard.ask(
                conditions.named(query),
                conditions.tag(),
                Optional.empty(),
                preference,
                timeout,
                new CompletableFuture<>());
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
                new CompletableFuture<>());
    }

    @Override
    public AppendOutcome appendAndWait(Bytes command) {
        shard.mayWait();
        return ClientWorkers.awaitAppend(SendingThread.send(() -> append(command)));
    }

    @Override
    public AppendOutcome appendAndWait(Bytes command, WriteConcern concern, Duration timeout) {
        shard.mayWait();
        return ClientWorkers.awaitAppend(SendingThread.send(() -> append(command, concern, timeout)));
    }

    @Override
    public QueryResult queryAndWait(Bytes query, ReadPreference preference, Duration timeout) {
        shard.mayWait();
        return ClientWorkers.awaitQuery(SendingThread.send(() -> query(query, preference, timeout)));
    }

    @Override
    public QueryResult queryAndWait(
            Bytes query, ReadConsistency consistency, ReadPreference preference, Duration timeout) {
        shard.mayWait();
        return ClientWorkers.awaitQuery(SendingThread.send(() -> query(query, consistency, preference, timeout)));
    }
}
