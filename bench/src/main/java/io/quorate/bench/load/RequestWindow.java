package io.quorate.bench.load;

import io.quorate.cli.process.ProcessFailedException;
import io.quorate.statemachine.client.concurrent.Completions;
import io.quorate.wal.log.AppendOutcome;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;

/** Sends requests, with a bound on how many are outstanding. */
public final class RequestWindow {
    private static final Duration TIMEOUT = Duration.ofSeconds(180);

    private RequestWindow() {}

    /**
     * Sends the requests from 0 on for as long as the next number is wanted, and waits for their answers. Returns how many were sent.
     *
     * @throws ProcessFailedException if one fails or is not answered
     */
    public static long run(LongPredicate wanted, int outstanding, LongFunction<CompletableFuture<?>> request)
            throws InterruptedException {
        return run(wanted, outstanding, TIMEOUT, request);
    }

    static long run(LongPredicate wanted, int outstanding, Duration timeout, LongFunction<CompletableFuture<?>> request)
            throws InterruptedException {
        Semaphore permits = new Semaphore(outstanding);
        AtomicReference<Throwable> firstFailure = new AtomicReference<>();
        long number = 0;
        for (; wanted.test(number) && firstFailure.get() == null; number++) {
            acquire(permits, 1, timeout);
            request.apply(number).whenComplete((answer, failure) -> {
                firstFailure.compareAndSet(null, failure);
                permits.release();
            });
        }
        acquire(permits, outstanding, timeout);
        if (firstFailure.get() != null) {
            throw new ProcessFailedException("a request failed: " + Completions.cause(firstFailure.get()));
        }
        return number;
    }

    /** Turns any other outcome of an append into a failure. */
    public static void requireCommitted(AppendOutcome outcome) {
        if (!(outcome instanceof AppendOutcome.Committed)) {
            throw new IllegalStateException("append ended as " + outcome);
        }
    }

    private static void acquire(Semaphore permits, int count, Duration timeout) throws InterruptedException {
        if (!permits.tryAcquire(count, timeout.toMillis(), TimeUnit.MILLISECONDS)) {
            throw new ProcessFailedException("a request had no answer within " + timeout.toSeconds() + " s");
        }
    }
}
