package io.quorate.tables;

import io.quorate.statemachine.client.watch.QueryWatch;
import io.quorate.topology.api.Stable;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * The results of a query over time: first the present one, and then each that differs from the last. No result is older than the one before,
 * and a slow reader skips to the newest. A watch has no thread, and serves one reader at a time.
 *
 * <p>Its methods fail as {@link TableClient#call(Request)} does, and the watch stays usable. A {@link Refusal} counts as a result, so the
 * next call waits for another. A node that has no room for a new watcher refuses with {@link RejectReason#QUEUE_FULL}.
 */
@Stable
public final class Watch<R> implements AutoCloseable {
    private final QueryWatch<Bytes> answers;
    private final Function<Bytes, R> decoder;

    Watch(QueryWatch<Bytes> answers, Function<Bytes, R> decoder) {
        this.answers = answers;
        this.decoder = decoder;
    }

    /**
     * Waits for the next result.
     *
     * @throws java.util.concurrent.CancellationException if the watch is closed
     */
    public R next() {
        return await(nextAsync(), Long.MAX_VALUE).orElse(null);
    }

    /** Waits for the next result, and returns empty if there is none in time. */
    public Optional<R> next(Duration timeout) {
        return await(nextAsync(), TimeUnit.NANOSECONDS.convert(timeout));
    }

    /** Returns the next result without waiting. The future completes on the client's thread, whose callbacks must not wait for this watch. Cancel it to stop waiting. */
    public CompletableFuture<R> nextAsync() {
        return answers.next(decoder);
    }

    private static <R> Optional<R> await(CompletableFuture<R> answer, long nanos) {
        try {
            return Optional.ofNullable(answer.get(nanos, TimeUnit.NANOSECONDS));
        } catch (TimeoutException late) {
            return answer.cancel(false) ? Optional.empty() : await(answer, nanos);
        } catch (InterruptedException interrupted) {
            answer.cancel(false);
            Thread.currentThread().interrupt();
            throw new ReadUnavailableException(RejectReason.UNAVAILABLE, "the caller was interrupted while it waited");
        } catch (ExecutionException failure) {
            throw failure.getCause() instanceof RuntimeException cause
                    ? cause
                    : new IllegalStateException("the watch has failed", failure);
        }
    }

    /** Ends the watch, and any call that waits for a result. */
    @Override
    public void close() {
        answers.close();
    }
}
