package io.quorate.tables;

import io.quorate.statemachine.access.User;
import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.statemachine.route.ShardSet;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CallTag;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** A route whose requests come from one user. */
record UserRoute(ShardSet route, User user) implements ShardSet {
    /** @throws IllegalStateException if the route's client may not call for a user */
    static UserRoute of(ShardSet route, User user) {
        UserRoute named = new UserRoute(route instanceof UserRoute other ? other.route() : route, user);
        named.atAll(List.of(Bytes.EMPTY)); // This fails now, and not at the first call.
        return named;
    }

    @Override
    public ShardClient atAll(Collection<Bytes> keys) {
        return route.atAll(keys).forUser(user);
    }

    @Override
    public <T> CompletableFuture<Map<ShardId, T>> readAll(Function<ShardClient, CompletableFuture<T>> read) {
        return route.readAll(shard -> read.apply(shard.forUser(user)));
    }

    @Override
    public <T> Map<ShardId, T> readAllAndWait(Function<ShardClient, CompletableFuture<T>> read) {
        return route.readAllAndWait(shard -> read.apply(shard.forUser(user)));
    }

    @Override
    public Map<ShardId, QueryResult> queryAllAndWait(Bytes query, ReadPreference preference, Duration timeout) {
        return readAllAndWait(shard -> shard.query(query, preference, timeout));
    }

    @Override
    public CompletableFuture<Map<ShardId, QueryResult>> queryAll(
            Bytes query, ReadPreference preference, Duration timeout, CallTag tag) {
        return readAll(shard -> shard.tagged(tag).query(query, preference, timeout));
    }

    @Override
    public Map<ShardId, QueryResult> queryAllAndWait(
            Bytes query, ReadPreference preference, Duration timeout, CallTag tag) {
        return readAllAndWait(shard -> shard.tagged(tag).query(query, preference, timeout));
    }
}
