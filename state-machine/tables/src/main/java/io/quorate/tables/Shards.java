package io.quorate.tables;

import io.quorate.statemachine.app.Codec;
import io.quorate.statemachine.client.ClientWorkers;
import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.client.TypedShard;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.statemachine.route.ShardSet;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadConsistency;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** The shards that a client reaches. */
interface Shards {
    ShardClient at(Supplier<List<Bytes>> routingKeys);

    /** Reads each shard through a handle that stays with it, and waits for the answers. */
    <T> Map<ShardId, T> readAll(Function<ShardClient, CompletableFuture<T>> read);

    CompletableFuture<Collection<QueryResult>> queryAll(
            Bytes query, ReadConsistency consistency, ReadPreference preference);

    Collection<QueryResult> queryAllAndWait(Bytes query, ReadConsistency consistency, ReadPreference preference);

    /** Decodes a command's result, or throws what {@link TableClient#call(Request)} describes. */
    static <R> R result(ShardClient shard, AppendOutcome outcome, Codec<R> results) {
        if (outcome instanceof AppendOutcome.Committed done && done.result().refused()) {
            throw new Refusal(done.result().value().utf8());
        }
        return TypedShard.of(shard, results, results).resultOf(outcome);
    }

    /** One shard. */
    record Single(ShardClient shard) implements Shards {
        public Single {
            Objects.requireNonNull(shard, "shard");
        }

        @Override
        public ShardClient at(Supplier<List<Bytes>> routingKeys) {
            return shard;
        }

        @Override
        public <T> Map<ShardId, T> readAll(Function<ShardClient, CompletableFuture<T>> read) {
            return Map.of(shard.id(), ClientWorkers.awaitQuery(read.apply(shard)));
        }

        @Override
        public CompletableFuture<Collection<QueryResult>> queryAll(
                Bytes query, ReadConsistency consistency, ReadPreference preference) {
            return shard.query(query, consistency, preference).thenApply(List::of);
        }

        @Override
        public Collection<QueryResult> queryAllAndWait(
                Bytes query, ReadConsistency consistency, ReadPreference preference) {
            return List.of(shard.queryAndWait(query, consistency, preference));
        }
    }

    /** The shards of a route. */
    record Routed(ShardSet router) implements Shards {
        public Routed {
            Objects.requireNonNull(router, "router");
        }

        @Override
        public ShardClient at(Supplier<List<Bytes>> routingKeys) {
            return router.atAll(routingKeys.get());
        }

        @Override
        public <T> Map<ShardId, T> readAll(Function<ShardClient, CompletableFuture<T>> read) {
            return ClientWorkers.awaitQuery(router.readAll(read));
        }

        @Override
        public CompletableFuture<Collection<QueryResult>> queryAll(
                Bytes query, ReadConsistency consistency, ReadPreference preference) {
            return router.queryAll(query, preference, timeout()).thenApply(Map::values);
        }

        @Override
        public Collection<QueryResult> queryAllAndWait(
                Bytes query, ReadConsistency consistency, ReadPreference preference) {
            return router.queryAllAndWait(query, preference, timeout()).values();
        }

        private Duration timeout() {
            return router.atAll(List.of(Bytes.EMPTY)).defaultTimeout();
        }
    }
}
