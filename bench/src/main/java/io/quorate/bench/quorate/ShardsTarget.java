package io.quorate.bench.quorate;

import io.quorate.bench.load.RequestWindow;
import io.quorate.bench.system.KeyValueTarget;
import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.statemachine.kv.KvResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadConsistency;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Spreads keys over shards through the public client. */
record ShardsTarget(List<ShardClient> shards) implements KeyValueTarget {
    @Override
    public CompletableFuture<Void> put(long key, byte[] value) {
        Bytes put = KvCommand.put(Bytes.wrap(KeyValueTarget.encode(key)), Bytes.wrap(value))
                .encode();
        return shardOf(key).append(put).thenAccept(RequestWindow::requireCommitted);
    }

    @Override
    public CompletableFuture<byte[]> get(long key) {
        Bytes get = KvQuery.get(Bytes.wrap(KeyValueTarget.encode(key))).encode();
        return shardOf(key)
                .query(get, ReadConsistency.LINEARIZABLE, ReadPreference.PRIMARY)
                .thenApply(answer -> (KvResult.Found) KvResult.decode(answer.value()))
                .thenApply(found ->
                        found.entry().map(entry -> entry.value().toArray()).orElse(new byte[0]));
    }

    private ShardClient shardOf(long key) {
        return shards.get((int) (key % shards.size()));
    }
}
