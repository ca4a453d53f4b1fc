package io.quorate.tables.rows;

import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.route.Router;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/** The shards that hold an application's tables: one shard, or all of a route. */
public interface TableShards {
    /** The answer of each shard. A shard that has an entry in {@code known} is not asked, and gets that entry. */
    default <T> Map<ShardId, T> queryAll(Bytes query, Function<Bytes, T> decode, Map<ShardId, T> known) {
        return queryEach(shard -> query, decode, known);
    }

    /** Does the same with a query for each shard. Any thread may call the function. */
    <T> Map<ShardId, T> queryEach(Function<ShardId, Bytes> query, Function<Bytes, T> decode, Map<ShardId, T> known);

    /** Only the shard of one routing key. */
    TableShards narrow(Bytes routingKey);

    Optional<ShardId> shardOf(Bytes routingKey);

    /** Appends to the shard of the keys. The outcome is {@code Rejected(WRONG_SHARD)} if a split has divided them. */
    CompletableFuture<AppendOutcome> append(List<Bytes> routingKeys, Bytes command);

    static TableShards of(ShardClient shard) {
        return new TableShards() {
            @Override
            public <T> Map<ShardId, T> queryEach(
                    Function<ShardId, Bytes> query, Function<Bytes, T> decode, Map<ShardId, T> known) {
                ShardId id = shard.id();
                return known.containsKey(id)
                        ? known
                        : Map.of(
                                id,
                                decode.apply(shard.queryAndWait(query.apply(id)).value()));
            }

            @Override
            public TableShards narrow(Bytes routingKey) {
                return this;
            }

            @Override
            public Optional<ShardId> shardOf(Bytes routingKey) {
                return Optional.of(shard.id());
            }

            @Override
            public CompletableFuture<AppendOutcome> append(List<Bytes> routingKeys, Bytes command) {
                return shard.append(command);
            }
        };
    }

    static TableShards of(Router router) {
        return new TableShards() {
            @Override
            public <T> Map<ShardId, T> queryEach(
                    Function<ShardId, Bytes> query, Function<Bytes, T> decode, Map<ShardId, T> known) {
                CompletableFuture<Map<ShardId, T>> answers = router.readAll(shard -> known.containsKey(shard.id())
                        ? CompletableFuture.completedFuture(known.get(shard.id()))
                        : shard.query(query.apply(shard.id()), ReadPreference.PRIMARY, shard.defaultTimeout())
                                .thenApply(result -> decode.apply(result.value())));
                try {
                    return answers.join();
                } catch (CompletionException e) {
                    throw e.getCause() instanceof RuntimeException cause ? cause : e;
                }
            }

            @Override
            public TableShards narrow(Bytes routingKey) {
                return TableShards.of(router.at(routingKey));
            }

            @Override
            public Optional<ShardId> shardOf(Bytes routingKey) {
                return router.shardOf(routingKey);
            }

            @Override
            public CompletableFuture<AppendOutcome> append(List<Bytes> routingKeys, Bytes command) {
                return router.atAll(routingKeys).append(command);
            }
        };
    }
}
