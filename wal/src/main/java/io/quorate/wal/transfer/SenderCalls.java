package io.quorate.wal.transfer;

import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** The requests and waits of one download. They happen one at a time, and any thread may cancel them. */
final class SenderCalls {
    static final int ATTEMPTS = 3;

    /** The sender refused a request, or its answer was lost or garbled. */
    static final class CallFailedException extends IOException {
        private static final long serialVersionUID = 1L;

        CallFailedException(Throwable cause) {
            super(cause.getMessage(), cause);
        }
    }

    private final Function<Bytes, CompletableFuture<Bytes>> peer;
    private final CountDownLatch cancelled = new CountDownLatch(1);
    private volatile CompletableFuture<?> awaited = CompletableFuture.completedFuture(null);

    SenderCalls(Function<Bytes, CompletableFuture<Bytes>> peer) {
        this.peer = peer;
    }

    void cancel() {
        cancelled.countDown();
        awaited.cancel(false);
    }

    /** Returns the same future, which {@link #cancel} then cancels. */
    <V> CompletableFuture<V> cancellable(CompletableFuture<V> future) {
        awaited = future;
        if (cancelled.getCount() == 0) {
            future.cancel(false);
        }
        return future;
    }

    /** Sends a request without waiting for its answer. */
    void tell(CheckpointRequest request) {
        peer.apply(request.encode());
    }

    Bytes ask(CheckpointRequest request, int attempts) throws IOException {
        for (int attempt = 1; ; attempt++) {
            pause(0);
            try {
                return cancellable(peer.apply(request.encode()).thenApply(CheckpointRequest::verified))
                        .get();
            } catch (ExecutionException e) {
                if (attempt == attempts) {
                    throw new CallFailedException(e.getCause());
                }
            } catch (CancellationException e) {
                throw stopped("cancelled");
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw stopped("interrupted");
            }
        }
    }

    void pause(long nanos) throws InterruptedIOException {
        try {
            if (cancelled.await(nanos, TimeUnit.NANOSECONDS)) {
                throw stopped("cancelled");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw stopped("interrupted");
        }
    }

    private static InterruptedIOException stopped(String how) {
        return new InterruptedIOException("the transfer was " + how);
    }
}
