package io.quorate.bench.comparison.peer;

import io.quorate.bench.system.KeyValueTarget;
import java.util.concurrent.CompletableFuture;

/** The connection to one server. It reconnects when needed, but does not retry. */
interface PeerEndpoint extends KeyValueTarget, AutoCloseable {
    /** Fails unless this server leads. */
    CompletableFuture<?> confirmLeader();

    CompletableFuture<?> transferTo(int server);

    @Override
    void close();
}
