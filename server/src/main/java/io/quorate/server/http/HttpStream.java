package io.quorate.server.http;

import io.quorate.wal.log.Bytes;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** The body of a response that stays open. It holds at most one write, so a slow reader slows its producer down. Thread-safe. */
public final class HttpStream {
    private final ResponseWriter writer;
    private final Executor executor;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    // Guarded by this.
    private CompletableFuture<Void> lastWrite = CompletableFuture.completedFuture(null);
    private boolean closing;

    HttpStream(ResponseWriter writer, Executor executor) {
        this.writer = writer;
        this.executor = executor;
    }

    /**
     * Sends bytes; the first write also sends the headers. With HTTP/1.1, only a write notices that the client has gone.
     *
     * @return completes when the socket has taken the bytes, and fails if the stream has ended
     * @throws IllegalStateException if the previous write has not completed
     */
    public CompletableFuture<Void> write(Bytes bytes) {
        CompletableFuture<Void> written = new CompletableFuture<>();
        synchronized (this) {
            if (closing || lastWrite.isCompletedExceptionally()) {
                return CompletableFuture.failedFuture(new ClosedChannelException());
            }
            if (!lastWrite.isDone()) {
                throw new IllegalStateException("the previous write has not completed");
            }
            lastWrite = written;
        }
        // Changing threads keeps a producer that writes from its callback from overflowing the stack.
        writer.write(false, bytes)
                .whenCompleteAsync(
                        (done, failure) -> {
                            settle(written, failure);
                            if (failure != null) {
                                close();
                            }
                        },
                        executor);
        return written.copy();
    }

    /** Ends the response after the current write. Idempotent. */
    public void close() {
        CompletableFuture<Void> pending;
        synchronized (this) {
            if (closing) {
                return;
            }
            closing = true;
            pending = lastWrite;
        }
        pending.thenCompose(done -> writer.write(true, Bytes.EMPTY))
                .whenComplete((done, failure) -> settle(ended, failure));
    }

    /** Returns a future that completes normally when the stream has ended, for whatever reason. */
    public CompletableFuture<Void> closed() {
        return ended.exceptionally(failure -> null);
    }

    /** As {@link #closed}, but fails if the response is incomplete. */
    CompletableFuture<Void> ended() {
        return ended;
    }

    private static void settle(CompletableFuture<Void> future, Throwable failure) {
        if (failure == null) {
            future.complete(null);
        } else {
            future.completeExceptionally(failure);
        }
    }
}
