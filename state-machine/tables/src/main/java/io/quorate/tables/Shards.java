package io.quorate.tables;

import io.quorate.statemachine.access.User;
import io.quorate.statemachine.app.Codec;
import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.client.TypedShard;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.statemachine.route.Router;
import io.quorate.statemachine.route.ShardSet;
import io.quorate.tables.calls.TableService;
import io.quorate.tables.consumer.LeaseCommands;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CallTag;
import io.quorate.wal.log.ReadConsistency;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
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

    /** Returns a handle to each shard that is known now, without asking any of them. */
    CompletableFuture<Map<ShardId, ShardClient>> each();

    /** Does the same on a thread that may block. The map can be changed. */
    Map<ShardId, ShardClient> eachAndWait();

    /** Runs a request at each shard, and again at all shards after a split. It throws what a read of a route does. */
    <T> Map<ShardId, T> atEach(Function<ShardClient, CompletableFuture<T>> request);

    /** Sends a command to each shard, and throws what {@link TableClient#call(Request)} does. A read of the route would hide that failure. */
    default void appendToEach(Bytes command) {
        Map<ShardId, Optional<RuntimeException>> failures = atEach(shard -> LeaseCommands.appendToEach(shard, command)
                .thenApply(_ -> Optional.<RuntimeException>empty())
                .exceptionallyCompose(
                        failure -> LeaseCommands.cause(failure) instanceof TypedShard.NoResultException none
                                ? CompletableFuture.completedFuture(Optional.of(none))
                                : CompletableFuture.failedFuture(failure)));
        failures.values()
                .forEach(failure -> failure.ifPresent(first -> {
                    throw first;
                }));
    }

    /** Waits for the end of a split, and returns the shards after it. */
    default Set<ShardId> awaitHandOver() {
        return atEach(shard ->
                        shard.query(CheckedCommands.DESCRIBE, ReadConsistency.LINEARIZABLE, ReadPreference.PRIMARY))
                .keySet();
    }

    CompletableFuture<Collection<QueryResult>> queryAll(
            Bytes query, ReadConsistency consistency, ReadPreference preference, CallTag tag);

    Collection<QueryResult> queryAllAndWait(
            Bytes query, ReadConsistency consistency, ReadPreference preference, CallTag tag);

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
        public CompletableFuture<Map<ShardId, ShardClient>> each() {
            return CompletableFuture.completedFuture(eachAndWait());
        }

        @Override
        public Map<ShardId, ShardClient> eachAndWait() {
            return new LinkedHashMap<>(Map.of(shard.id(), shard));
        }

        @Override
        public <T> Map<ShardId, T> atEach(Function<ShardClient, CompletableFuture<T>> request) {
            return Map.of(shard.id(), TableService.await(request.apply(shard)));
        }

        @Override
        public CompletableFuture<Collection<QueryResult>> queryAll(
                Bytes query, ReadConsistency consistency, ReadPreference preference, CallTag tag) {
            return shard.tagged(tag).query(query, consistency, preference).thenApply(List::of);
        }

        @Override
        public Collection<QueryResult> queryAllAndWait(
                Bytes query, ReadConsistency consistency, ReadPreference preference, CallTag tag) {
            return List.of(shard.tagged(tag).queryAndWait(query, consistency, preference));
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
        public CompletableFuture<Map<ShardId, ShardClient>> each() {
            if (router instanceof Router real) {
                real.shards(); // This has the route read again, so that a later call finds the halves of a split.
            }
            return router.readAll(CompletableFuture::completedFuture);
        }

        @Override
        public Map<ShardId, ShardClient> eachAndWait() {
            return new LinkedHashMap<>(router.readAllAndWait(CompletableFuture::completedFuture));
        }

        @Override
        public <T> Map<ShardId, T> atEach(Function<ShardClient, CompletableFuture<T>> request) {
            return router.readAllAndWait(request);
        }

        @Override
        public CompletableFuture<Collection<QueryResult>> queryAll(
                Bytes query, ReadConsistency consistency, ReadPreference preference, CallTag tag) {
            return router.queryAll(query, preference, timeout(), tag).thenApply(Map::values);
        }

        @Override
        public Collection<QueryResult> queryAllAndWait(
                Bytes query, ReadConsistency consistency, ReadPreference preference, CallTag tag) {
            return router.queryAllAndWait(query, preference, timeout(), tag).values();
        }

        private Duration timeout() {
            return router.atAll(List.of(Bytes.EMPTY)).defaultTimeout();
        }
    }
}
