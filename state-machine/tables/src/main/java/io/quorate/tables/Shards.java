package io.quorate.tables;

import io.quorate.statemachine.access.User;
import io.quorate.statemachine.app.Codec;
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
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.Supplier;

/** The shards that a client reaches. */
interface Shards {
    ShardClient at(Supplier<List<Bytes>> routingKeys);

    /** @throws IllegalStateException if the client may not call for a user */
    Shards forUser(User user);

    /** Returns one of the shards, for a question that each can answer. */
    CompletableFuture<ShardClient> any();

    /** An answer, and a handle that stays with the shard that has given it. */
    record Answer(ShardClient shard, Bytes value) {}

    /** Sends each shard a linearizable query of its own, and waits for the answers. The function may run on any thread. */
    Map<ShardId, Answer> queryEach(Function<ShardId, Bytes> queries);

    CompletableFuture<Collection<QueryResult>> queryAll(
            Bytes query, ReadConsistency consistency, ReadPreference preference);

    Collection<QueryResult> queryAllAndWait(Bytes query, ReadConsistency consistency, ReadPreference preference);

    /** Decodes a command's result, or throws what {@link TableClient#call(Request)} describes. */
    static <R> R result(ShardClient shard, AppendOutcome outcome, Codec<R> results) {
        checkAccepted(outcome);
        return TypedShard.of(shard, results, results).resultOf(outcome);
    }

    /** @throws Refusal if the outcome is one */
    static void checkAccepted(AppendOutcome outcome) {
        if (outcome instanceof AppendOutcome.Committed done && done.result().refused()) {
            throw Refusal.decode(done.result().value().utf8());
        }
    }

    /** One shard. */
    record Single(ShardClient shard) implements Shards {
        public Single {
            Objects.requireNonNull(shard, "shard");
        }

        @Override
        public Shards forUser(User user) {
            return new Single(shard.forUser(user));
        }

        @Override
        public ShardClient at(Supplier<List<Bytes>> routingKeys) {
            return shard;
        }

        @Override
        public CompletableFuture<ShardClient> any() {
            return CompletableFuture.completedFuture(shard);
        }

        @Override
        public Map<ShardId, Answer> queryEach(Function<ShardId, Bytes> queries) {
            ShardId id = shard.id();
            return Map.of(
                    id, new Answer(shard, shard.queryAndWait(queries.apply(id)).value()));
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
        public Shards forUser(User user) {
            return new Routed(UserRoute.of(router, user));
        }

        @Override
        public ShardClient at(Supplier<List<Bytes>> routingKeys) {
            return router.atAll(routingKeys.get());
        }

        @Override
        public CompletableFuture<ShardClient> any() {
            return router.readAll(CompletableFuture::completedFuture)
                    .thenApply(all -> List.copyOf(all.values())
                            .get(ThreadLocalRandom.current().nextInt(all.size())));
        }

        @Override
        public Map<ShardId, Answer> queryEach(Function<ShardId, Bytes> queries) {
            return router.readAllAndWait(
                    shard -> shard.query(queries.apply(shard.id()), ReadPreference.PRIMARY, shard.defaultTimeout())
                            .thenApply(result -> new Answer(shard, result.value())));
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
