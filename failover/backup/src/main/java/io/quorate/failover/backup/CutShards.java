package io.quorate.failover.backup;

import io.quorate.tables.rows.Rows;
import io.quorate.tables.rows.TableShards;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Shows the states of a cut to {@link Rows}. They never change, and so take no command. */
record CutShards(RouteCut cut, ExportCalls calls) implements TableShards {
    Bytes query(ShardId shard, Bytes query) {
        return calls.query(cut.leaseOf(shard), query);
    }

    @Override
    public <T> Map<ShardId, T> queryEach(
            Function<ShardId, Bytes> query, Function<Bytes, T> decode, Map<ShardId, T> known) {
        Set<ShardId> asked = new HashSet<>(cut.ledgers().keySet());
        asked.removeAll(known.keySet());
        Map<ShardId, T> answers = new TreeMap<>(known);
        answers.putAll(cut.onEach(asked, shard -> decode.apply(query(shard, query.apply(shard)))));
        return answers;
    }

    /** Each state hides the rows of other shards, so asking all gives the same rows. */
    @Override
    public TableShards narrow(Bytes routingKey) {
        return this;
    }

    @Override
    public Optional<ShardId> shardOf(Bytes routingKey) {
        return Optional.empty();
    }

    @Override
    public CompletableFuture<AppendOutcome> append(List<Bytes> routingKeys, Bytes command) {
        throw new IllegalStateException("a snapshot takes no command");
    }
}
