package io.quorate.statemachine.route;

import io.quorate.statemachine.client.ClientWorkers;
import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.topology.ShardId;
import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CallTag;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The shards among which some keys are divided, whichever those are at the time: a {@link Router}, or its stand-in in a unit test. */
@Stable
public interface ShardSet {
    /** Returns the shard that owns all these keys, as {@link Router#atAll} does. */
    ShardClient atAll(Collection<Bytes> keys);

    /** Reads each shard, as {@link Router#readAll} does. */
    <T> CompletableFuture<Map<ShardId, T>> readAll(Function<ShardClient, CompletableFuture<T>> read);

    /** Does the same, and waits for the answers. It throws what {@link ShardClient#queryAndWait(Bytes)} throws. */
    default <T> Map<ShardId, T> readAllAndWait(Function<ShardClient, CompletableFuture<T>> read) {
        return ClientWorkers.awaitQuery(readAll(read));
    }

    /** Sends a query to each shard. */
    default CompletableFuture<Map<ShardId, QueryResult>> queryAll(
            Bytes query, ReadPreference preference, Duration timeout) {
        return readAll(shard -> shard.query(query, preference, timeout));
    }

    /** Does the same, and waits for the answers. */
    default Map<ShardId, QueryResult> queryAllAndWait(Bytes query, ReadPreference preference, Duration timeout) {
        return ClientWorkers.awaitQuery(queryAll(query, preference, timeout));
    }

    /** Does what {@link #queryAll} does, as part of a call. */
    @Internal
    default CompletableFuture<Map<ShardId, QueryResult>> queryAll(
            Bytes query, ReadPreference preference, Duration timeout, CallTag tag) {
        return queryAll(query, preference, timeout);
    }

    /** Does what {@link #queryAllAndWait} does, as part of a call. */
    @Internal
    default Map<ShardId, QueryResult> queryAllAndWait(
            Bytes query, ReadPreference preference, Duration timeout, CallTag tag) {
        return queryAllAndWait(query, preference, timeout);
    }
}
