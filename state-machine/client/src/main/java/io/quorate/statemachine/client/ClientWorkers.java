package io.quorate.statemachine.client;

import io.quorate.statemachine.client.core.AppendOrder;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** Gives threads to what is built on a client. It is separate from {@link QuorateClient}, whose methods are stable. */
public final class ClientWorkers {
    private ClientWorkers() {}

    /** Returns the owner that stops when the client is closed. */
    public static ThreadOwner of(QuorateClient client) {
        return client.workers();
    }

    /**
     * Returns a handle whose futures complete in a turn of the client, which is mostly on its event loop. Their callbacks must never block, so the application must get
     * them only through {@link #handOut}.
     */
    public static ShardClient direct(QuorateClient client, ShardId shard) {
        return ((ShardHandle) client.shard(shard)).direct();
    }

    /** Returns whether the client is a node's own. */
    public static boolean isOfNode(QuorateClient client) {
        return client.loop().isOfNode();
    }

    /** @throws IllegalStateException unless the client is a node's own */
    public static void requireOfNode(QuorateClient client) {
        client.loop().requireOfNode();
    }

    /** Returns a view of a {@link #direct} handle whose requests name a caller. A node believes that only of another node. */
    public static ShardClient forwardedFor(ShardClient direct, String caller) {
        DirectShard plain = (DirectShard) direct;
        return new DirectShard(plain.shard(), plain.conditions().forwardedFor(caller), plain.order());
    }

    /** Returns a view of a {@link #direct} handle whose appends are rejected if the shard has another consensus group by then. */
    public static ShardClient onlyIn(ShardClient direct, UUID group) {
        DirectShard plain = (DirectShard) direct;
        return new DirectShard(plain.shard(), plain.conditions().onlyIn(group), plain.order());
    }

    /** Returns a view of a {@link #direct} handle whose appends have an order. */
    public static ShardClient inOrder(ShardClient direct, AppendOrder order) {
        DirectShard plain = (DirectShard) direct;
        return new DirectShard(plain.shard(), plain.conditions(), order);
    }

    /** @throws IllegalArgumentException if no request may have this timeout */
    public static long deadlineAfter(Duration timeout) {
        return System.nanoTime() + ClientConfig.checkTimeout(timeout).toNanos();
    }

    /** Call this before a request whose future is to be handed out. It may wait, and returns the refusal if there is no room. */
    public static Optional<Rejected> admitCallback(QuorateClient client, long deadlineNanos) {
        return client.loop().admitCallback(deadlineNanos);
    }

    /** Returns a future with the same result, whose callbacks may block. */
    public static <T> CompletableFuture<T> handOut(QuorateClient client, CompletableFuture<T> future) {
        return client.loop().handOut(future);
    }

    /** Waits for an append. An interrupt makes its outcome unknown. */
    public static AppendOutcome awaitAppend(CompletableFuture<AppendOutcome> append) {
        try {
            return append.get();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return new AppendOutcome.Indeterminate("the caller was interrupted while it waited");
        } catch (ExecutionException bug) {
            throw new IllegalStateException("append failed other than by an outcome", bug);
        }
    }

    /** Waits for a query, and throws its failure with the stack of the caller. */
    public static <T> T awaitQuery(CompletableFuture<T> query) {
        try {
            return query.get();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new ReadUnavailableException(RejectReason.UNAVAILABLE, "the caller was interrupted while it waited");
        } catch (ExecutionException failure) {
            if (failure.getCause() instanceof ReadUnavailableException unavailable) {
                throw new ReadUnavailableException(unavailable.reason(), unavailable.getMessage(), unavailable.owner());
            }
            if (failure.getCause() instanceof IllegalArgumentException malformed) {
                throw new IllegalArgumentException(malformed.getMessage(), malformed);
            }
            throw new IllegalStateException("query failed in an unforeseen way", failure);
        }
    }
}
