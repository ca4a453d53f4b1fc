package io.quorate.bench.load;

import io.quorate.cli.process.ProcessFailedException;
import io.quorate.statemachine.client.concurrent.Completions;
import io.quorate.wal.resource.TaskThreads;
import java.time.Duration;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the unmeasured requests of a fill or a check, and repeats those that fail or get no answer. Each request must be harmless if it is
 * applied twice.
 *
 * @param timeout of one attempt
 * @param pause between two attempts
 */
public record RepeatableRequests(Duration timeout, Duration pause) {
    /** The clients give up after 90 s, so none still resends an attempt when the next one begins. */
    public static final RepeatableRequests DEFAULT =
            new RepeatableRequests(Duration.ofSeconds(100), Duration.ofSeconds(1));

    static final int ATTEMPTS = 4;

    private static final Logger log = LoggerFactory.getLogger(RepeatableRequests.class);

    /** Sends the requests 0 to {@code count - 1}. */
    public void sendAll(long count, int outstanding, LongFunction<CompletableFuture<?>> request)
            throws InterruptedException {
        sendAll(LongStream.range(0, count).iterator(), outstanding, request::apply);
    }

    /**
     * Sends a request for each item, and waits for all answers.
     *
     * @throws ProcessFailedException if all attempts of a request fail
     */
    public <T> void sendAll(Iterator<T> items, int outstanding, Function<T, CompletableFuture<?>> request)
            throws InterruptedException {
        Duration allAttempts = timeout.plus(pause).multipliedBy(ATTEMPTS + 1);
        RequestWindow.run(number -> items.hasNext(), outstanding, allAttempts, number -> {
            T item = items.next();
            return attempt(() -> request.apply(item), 1);
        });
    }

    /**
     * Sends one request, and returns its answer.
     *
     * @throws ProcessFailedException if all attempts fail, or the thread is interrupted
     */
    public <T> T send(Supplier<CompletableFuture<T>> request) {
        try {
            return attempt(request, 1).get();
        } catch (ExecutionException e) {
            throw new ProcessFailedException("a request failed: " + Completions.cause(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ProcessFailedException("interrupted while waiting for an answer");
        }
    }

    private <T> CompletableFuture<T> attempt(Supplier<CompletableFuture<T>> request, int number) {
        CompletableFuture<T> answer = request.get().orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
        if (number == ATTEMPTS) {
            return answer;
        }
        return answer.exceptionallyCompose(failure -> {
            log.warn(
                    "repeating a request after attempt {} of {}: {}",
                    number,
                    ATTEMPTS,
                    Completions.cause(failure).toString());
            return CompletableFuture.supplyAsync(() -> attempt(request, number + 1), TaskThreads.after(pause))
                    .thenCompose(Function.identity());
        });
    }
}
