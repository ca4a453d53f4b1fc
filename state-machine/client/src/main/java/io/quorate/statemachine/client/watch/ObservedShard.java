package io.quorate.statemachine.client.watch;

import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.client.wire.WaitQuery;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.WriteConcern;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Makes a shard's queries linearizable, and notes the last one that was answered. */
record ObservedShard(ShardClient shard, Map<ShardId, ShardWait> waits) implements ShardClient {
    @Override
    public ShardId id() {
        return shard.id();
    }

    @Override
    public Duration defaultTimeout() {
        return shard.defaultTimeout();
    }

    @Override
    public CompletableFuture<AppendOutcome> append(Bytes command, WriteConcern concern, Duration timeout) {
        throw new UnsupportedOperationException("a watch only reads");
    }

    @Override
    public CompletableFuture<QueryResult> query(
            Bytes query, ReadConsistency consistency, ReadPreference preference, Duration timeout) {
        return shard.query(query, ReadConsistency.LINEARIZABLE, preference, timeout)
                .thenApply(result -> {
                    waits.put(id(), new ShardWait(shard, preference, query, WaitQuery.digestOf(result.value())));
                    return result;
                });
    }
}
