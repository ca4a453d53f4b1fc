package io.quorate.bench.load;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** Produces load from {@link #start} until {@link #stop}; what is open then is still answered and recorded. */
public abstract class LoadGenerator {
    private static final long DRAIN_POLL_NANOS = 5_000_000;

    private final LoadOperation operation;
    private final LoadRecorder recorder;
    final LoadClock clock;
    final AtomicLong inFlight = new AtomicLong();
    volatile boolean abandoned;

    LoadGenerator(LoadOperation operation, LoadRecorder recorder, LoadClock clock) {
        this.operation = operation;
        this.recorder = recorder;
        this.clock = clock;
    }

    /** Begins. Call once. */
    public abstract void start();

    /** No operation becomes due from now on. */
    public abstract void stop();

    /** Operations that were due and have no outcome yet: in flight, or waiting to be sent. */
    public long unfinished() {
        return inFlight.get() + backlog();
    }

    /** Of those, the ones that wait to be sent; always 0 in a closed loop. */
    public long backlog() {
        return 0;
    }

    /** After {@link #stop}: gives up what is unfinished; later answers are not recorded. Returns how many were given up. */
    public long abandon() {
        abandoned = true;
        return unfinished();
    }

    /** After {@link #stop}: waits for what is unfinished, counts the rest as unanswered, and returns the last interval. */
    public Interval drain(Duration timeout) throws InterruptedException {
        long deadline = clock.nanoTime() + timeout.toNanos();
        while (unfinished() > 0 && clock.nanoTime() < deadline) {
            clock.sleepUntil(Math.min(deadline, clock.nanoTime() + DRAIN_POLL_NANOS));
        }
        recorder.unanswered(abandon());
        return recorder.take(clock.nanoTime());
    }

    /** Begins an operation. The caller passes its outcome to {@link #finish}. */
    final CompletableFuture<Void> send(int client, long sequence) {
        inFlight.incrementAndGet();
        try {
            return operation.begin(client, sequence);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** @param failure null for a success */
    final void finish(long dueNanos, Throwable failure) {
        if (!abandoned) {
            if (failure == null) {
                recorder.succeeded(dueNanos, clock.nanoTime());
            } else {
                recorder.failed(failure);
            }
        }
        inFlight.decrementAndGet();
    }

    /** The generator of a workload's mode. */
    public static LoadGenerator of(Workload workload, LoadOperation operation, LoadRecorder recorder, LoadClock clock) {
        return switch (workload.mode()) {
            case CLOSED -> new ClosedLoop(workload, operation, recorder, clock);
            case BLOCKING -> new BlockingLoop(workload, operation, recorder, clock);
            case OPEN -> new OpenLoop(workload, operation, recorder, clock);
        };
    }
}
