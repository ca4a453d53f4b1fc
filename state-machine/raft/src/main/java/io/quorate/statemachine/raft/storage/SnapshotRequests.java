package io.quorate.statemachine.raft.storage;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.exceptions.TimeoutIOException;
import org.apache.ratis.util.JavaUtils;

/**
 * Gives a snapshot request its whole timeout. Ratis never cancels the timer of such a request, and the timer fails whichever request is
 * pending when it fires. Concurrent requests also share the timer of the first.
 */
public final class SnapshotRequests {
    private SnapshotRequests() {}

    /**
     * Sends a request, and repeats it if it times out early.
     *
     * @param request sends one request with the given timeout in milliseconds
     */
    public static CompletableFuture<RaftClientReply> send(
            Duration timeout, LongFunction<CompletableFuture<RaftClientReply>> request) {
        long start = System.nanoTime();
        return request.apply(timeout.toMillis()).exceptionallyCompose(failure -> {
            Duration left = timeout.minusNanos(System.nanoTime() - start);
            boolean early =
                    JavaUtils.unwrapCompletionException(failure) instanceof TimeoutIOException && left.toMillis() > 0;
            return early ? send(left, request) : CompletableFuture.failedFuture(failure);
        });
    }
}
