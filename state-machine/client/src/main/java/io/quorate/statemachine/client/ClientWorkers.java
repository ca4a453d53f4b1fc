package io.quorate.statemachine.client;

import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.log.AppendOutcome.Rejected;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Gives threads to what is built on a client. It is separate from {@link QuorateClient}, whose methods are stable. API: internal. */
public final class ClientWorkers {
    private ClientWorkers() {}

    /** Returns the owner that stops when the client is closed. */
    public static ThreadOwner of(QuorateClient client) {
        return client.workers();
    }

    /**
     * Returns a handle whose futures complete on the client's event loop. Their callbacks must never block, so the application must get
     * them only through {@link #handOut}.
     */
    public static ShardClient direct(QuorateClient client, ShardId shard) {
        return ((ShardHandle) client.shard(shard)).direct();
    }

    /** Call this before a request whose future is to be handed out. It may wait, and returns the refusal if there is no room. */
    public static Optional<Rejected> admitCallback(QuorateClient client, long deadlineNanos) {
        return client.loop().admitCallback(deadlineNanos);
    }

    /** Returns a future with the same result, whose callbacks may block. */
    public static <T> CompletableFuture<T> handOut(QuorateClient client, CompletableFuture<T> future) {
        return client.loop().handOut(future);
    }
}
