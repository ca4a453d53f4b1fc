package io.quorate.bench.comparison.peer;

import io.quorate.wal.log.Bytes;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/** Sends the ledger's commands and queries to SOFAJRaft's leader. A retried command may be applied twice. */
record JraftCommands(LeaderFollowingClient<JraftEndpoint> control, PeerServers servers) implements CommandCluster {
    @Override
    public CompletableFuture<Void> submit(Bytes command) {
        return control.call(server -> server.call('P', command.toArray())).thenAccept(empty -> {});
    }

    @Override
    public CompletableFuture<Bytes> query(Bytes query) {
        return control.call(server -> server.call('G', query.toArray())).thenApply(Bytes::wrap);
    }

    @Override
    public Path store(int server) {
        return Path.of(servers.data(server), "state");
    }
}
