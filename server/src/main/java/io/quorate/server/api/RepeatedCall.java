package io.quorate.server.api;

import io.quorate.statemachine.client.concurrent.Completions;
import io.quorate.statemachine.cluster.rpc.AdminClient;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * A call to one node that is made repeatedly, one at a time. While a node is slow, its previous answer stands in for a moment, so that
 * it does not hold up the answers of the others. Used by one thread at a time.
 */
final class RepeatedCall<T> {
    /** A node is usually reported as silent after this time, although the call goes on. */
    static final long SILENT_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** How long a call is waited for if a previous answer can stand in. */
    static final long WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    private final Executor threads;
    private final LongSupplier nanos;
    private Optional<CompletableFuture<Reply<T>>> call = Optional.empty();
    private Optional<Reply<T>> previous = Optional.empty();
    private long startNanos;

    /** An answer, or the reason why there is none. */
    record Reply<T>(Optional<T> value, String failure, boolean timedOut, boolean starting, long atNanos) {}

    RepeatedCall(Executor threads, LongSupplier nanos) {
        this.threads = threads;
        this.nanos = nanos;
    }

    /** Starts a call, unless one is running or was started within the interval. */
    void start(Duration interval, Supplier<T> question) {
        long now = nanos.getAsLong();
        if (call.isPresent() && (!call.get().isDone() || now - startNanos < interval.toNanos())) {
            return;
        }
        previous = call.map(CompletableFuture::join)
                .filter(reply -> now - reply.atNanos() < interval.toNanos() + SILENT_NANOS);
        startNanos = now;
        call = Optional.of(CompletableFuture.supplyAsync(question, threads)
                .handle((value, failure) -> new Reply<>(
                        Optional.ofNullable(value),
                        failure == null
                                ? ""
                                : String.valueOf(Completions.cause(failure).getMessage()),
                        failure != null && AdminClient.isTimeout(failure),
                        failure != null && AdminClient.isStarting(failure),
                        nanos.getAsLong())));
    }

    /** Returns the newest reply after a bounded wait, which counts from the start of the call. */
    Reply<T> await() {
        return await(SILENT_NANOS);
    }

    /** The same with another limit on the node's silence. */
    Reply<T> await(long silentNanos) {
        long now = nanos.getAsLong();
        long elapsed = now - startNanos;
        Reply<T> fallback = previous.filter(reply -> elapsed < silentNanos)
                .orElseGet(() -> new Reply<>(
                        Optional.empty(),
                        "it has not answered for " + TimeUnit.NANOSECONDS.toSeconds(silentNanos) + " s",
                        true,
                        false,
                        now));
        long wait = (previous.isPresent() ? WAIT_NANOS : silentNanos) - elapsed;
        return call.orElseThrow()
                .copy()
                .completeOnTimeout(fallback, Math.max(0, wait), TimeUnit.NANOSECONDS)
                .join();
    }
}
