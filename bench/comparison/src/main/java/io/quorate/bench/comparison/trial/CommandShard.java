package io.quorate.bench.comparison.trial;

import io.quorate.bench.comparison.peer.CommandCluster;
import io.quorate.bench.quorate.OneShardCluster;
import io.quorate.statemachine.client.ReadPreference;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadConsistency;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/** Sends an application's commands and queries through the public client. */
public record CommandShard(OneShardCluster control) implements CommandCluster {
    @Override
    public CompletableFuture<Void> submit(Bytes command) {
        return control.shard().append(command).thenAccept(outcome -> {
            if (!(outcome instanceof AppendOutcome.Committed committed)
                    || committed.result().refused()) {
                throw new IllegalStateException("a command ended as " + outcome);
            }
        });
    }

    @Override
    public CompletableFuture<Bytes> query(Bytes query) {
        return control.shard()
                .query(query, ReadConsistency.LINEARIZABLE, ReadPreference.PRIMARY)
                .thenApply(answer -> answer.value());
    }

    @Override
    public Path store(int server) {
        return control.nodes().dataDirectory(server + 1).resolve("live");
    }
}
