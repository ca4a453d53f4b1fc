package io.quorate.server.http;

import io.quorate.statemachine.concurrent.DaemonThreads;
import io.quorate.statemachine.concurrent.PeriodicWork;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Disconnects clients that are too slow. The JDK's server has one limit for all requests, but a standby's batch must be allowed to take
 * as long as it keeps arriving. When a request's deadline passes, its thread is interrupted, which closes the connection that the thread
 * is blocked on. Thread-safe; {@link #suspend}, {@link #renew} and {@link #renewing} concern the request of the calling thread.
 */
final class RequestDeadlines implements AutoCloseable {
    private static final int CHECKS_PER_TIMEOUT = 10;

    private final long timeoutNanos;
    private final Map<Thread, Long> deadlines = new ConcurrentHashMap<>();
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("http-deadlines"));

    RequestDeadlines(Duration timeout) {
        this.timeoutNanos = timeout.toNanos();
        PeriodicWork.start(
                timer,
                "the check for slow HTTP clients",
                this::interruptLate,
                timeout.toMillis() / CHECKS_PER_TIMEOUT,
                TimeUnit.MILLISECONDS);
    }

    /** Runs each request with a deadline, which counts from when the request is queued. */
    Executor around(Executor threads) {
        return request -> {
            long deadline = System.nanoTime() + timeoutNanos;
            threads.execute(() -> {
                deadlines.put(Thread.currentThread(), deadline);
                try {
                    request.run();
                } finally {
                    suspend();
                }
            });
        };
    }

    /** The node works on the request from now on, and must not be interrupted. */
    void suspend() {
        if (deadlines.remove(Thread.currentThread()) == null) {
            Thread.interrupted(); // clears an interrupt that came after the last read
        }
    }

    /** Gives the client the whole timeout again. */
    void renew() {
        deadlines.put(Thread.currentThread(), System.nanoTime() + timeoutNanos);
    }

    /** A body for which the timeout applies to each read, and not between reads. */
    InputStream renewing(InputStream body) {
        return new FilterInputStream(body) {
            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                renew();
                try {
                    return in.read(into, offset, length);
                } finally {
                    suspend();
                }
            }
        };
    }

    /** Interrupts within the map's atomic update, so that no interrupt comes after {@link #suspend}. */
    private void interruptLate() {
        for (Thread thread : deadlines.keySet()) {
            deadlines.computeIfPresent(thread, (same, deadline) -> {
                if (System.nanoTime() - deadline < 0) {
                    return deadline;
                }
                thread.interrupt();
                return null;
            });
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
