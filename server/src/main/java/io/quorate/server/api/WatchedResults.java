package io.quorate.server.api;

import io.quorate.server.http.AnswerBudget.Hold;
import io.quorate.server.http.HttpProblem;
import io.quorate.statemachine.client.wire.WaitQuery;
import io.quorate.wal.log.Bytes;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * Holds the event of one watch from its read until the socket has taken it, and counts it against the node's budget. Between events the watch
 * keeps only a digest. A read begins only after the last event was sent, so there is at most one. Thread-safe.
 */
final class WatchedResults {
    /** Any result may grow to a full page with one write. */
    private static final long MIN_RESERVATION_BYTES = 1 << 20;

    /** A result is in memory as a tuple, as JSON and as an event. */
    private static final int COPIES = 3;

    private static final long FIRST_WAIT_SECONDS = 10;

    private final LongFunction<Hold> reserve;
    private final Executor executor;

    // Guarded by this.
    private Optional<Hold> hold = Optional.empty();
    private Bytes event = Bytes.EMPTY;
    private Bytes digest = Bytes.EMPTY;
    private long lastBytes;
    private boolean closed;

    WatchedResults(LongFunction<Hold> reserve, Executor executor) {
        this.reserve = reserve;
        this.executor = executor;
    }

    /** Runs a read when the node has memory for it, and returns the digest of its event. An open stream waits as long as that takes. */
    synchronized CompletableFuture<Bytes> read(Supplier<CompletableFuture<Bytes>> read) {
        if (closed) {
            return CompletableFuture.failedFuture(ClusterGateway.notServing());
        }
        Hold room = reserve.apply(Math.max(MIN_RESERVATION_BYTES, COPIES * lastBytes));
        hold = Optional.of(room);
        CompletableFuture<Void> granted = digest.isEmpty() ? withTimeout(room.granted()) : room.granted();
        return granted.thenComposeAsync(_ -> read.get(), executor)
                .thenApply(result -> keep(room, result))
                .whenComplete((_, failure) -> {
                    if (failure != null) {
                        room.release();
                    }
                });
    }

    private static CompletableFuture<Void> withTimeout(CompletableFuture<Void> granted) {
        return granted.orTimeout(FIRST_WAIT_SECONDS, TimeUnit.SECONDS)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        failure instanceof TimeoutException
                                ? new HttpProblem(
                                        503,
                                        "BUSY",
                                        "the results of other watches have filled this caller's share of the node's"
                                                + " memory for " + FIRST_WAIT_SECONDS + " s")
                                : failure));
    }

    private Bytes keep(Hold room, Bytes result) {
        Bytes now = WaitQuery.digestOf(result);
        boolean changed;
        synchronized (this) {
            changed = !now.equals(digest);
            digest = now;
            lastBytes = result.length();
            event = changed ? result : Bytes.EMPTY;
        }
        if (changed) {
            room.settle(result.length());
        } else {
            room.release();
        }
        return now;
    }

    /** Returns the event of the last changed digest. Its memory stays counted until {@link #sent}. */
    synchronized Bytes take() {
        Bytes taken = event;
        event = Bytes.EMPTY;
        return taken;
    }

    void sent() {
        Optional<Hold> held;
        synchronized (this) {
            held = hold;
            hold = Optional.empty();
        }
        held.ifPresent(Hold::release);
    }

    void close() {
        synchronized (this) {
            closed = true;
        }
        sent();
    }
}
