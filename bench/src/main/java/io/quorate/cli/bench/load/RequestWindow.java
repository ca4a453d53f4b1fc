package io.quorate.cli.bench.load;

import io.quorate.cli.process.ProcessFailedException;
import io.quorate.statemachine.concurrent.Completions;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongFunction;

/** Sends a fixed number of requests, with a bound on how many are outstanding. */
public final class RequestWindow {
    private static final long TIMEOUT_SECONDS = 180;

    private RequestWindow() {}

    /**
     * Sends the requests 0 to {@code count - 1}, and waits for their answers.
     *
     * @throws ProcessFailedException if one fails or is not answered
     */
    public static void run(long count, int outstanding, LongFunction<CompletableFuture<?>> request)
            throws InterruptedException {
        Semaphore permits = new Semaphore(outstanding);
        AtomicReference<Throwable> firstFailure = new AtomicReference<>();
        for (long number = 0; number < count && firstFailure.get() == null; number++) {
            acquire(permits, 1);
            request.apply(number).whenComplete((answer, failure) -> {
                firstFailure.compareAndSet(null, failure);
                permits.release();
            });
        }
        acquire(permits, outstanding);
        if (firstFailure.get() != null) {
            throw new ProcessFailedException("a request failed: " + Completions.cause(firstFailure.get()));
        }
    }

    private static void acquire(Semaphore permits, int count) throws InterruptedException {
        if (!permits.tryAcquire(count, TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            throw new ProcessFailedException("a request had no answer within " + TIMEOUT_SECONDS + " s");
        }
    }
}
