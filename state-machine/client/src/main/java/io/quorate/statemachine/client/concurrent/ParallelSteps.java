package io.quorate.statemachine.client.concurrent;

import java.io.IOException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/** Runs independent steps that wait for the disk on several threads. */
public final class ParallelSteps {
    /** One step, which may block. */
    public interface Step {
        void run() throws IOException;
    }

    private ParallelSteps() {}

    /** Stops starting steps after the first failure, and throws it. No step still runs when this call ends, even after an interrupt. */
    public static void run(ThreadFactory factory, int threads, List<Step> steps) throws IOException {
        Queue<Step> waiting = new ConcurrentLinkedQueue<>(steps);
        AtomicReference<Throwable> failure = new AtomicReference<>();
        Runnable worker = () -> {
            try {
                for (Step step = waiting.poll(); step != null; step = waiting.poll()) {
                    step.run();
                }
            } catch (IOException | RuntimeException | Error e) {
                failure.compareAndSet(null, e);
                waiting.clear();
            }
        };

        List<CompletableFuture<Void>> others = Stream.generate(() -> CompletableFuture.runAsync(
                        worker, task -> factory.newThread(task).start()))
                .limit(Math.max(0, Math.min(threads, steps.size()) - 1))
                .toList();
        worker.run();
        others.forEach(CompletableFuture::join);
        if (failure.get() instanceof IOException e) {
            throw e;
        } else if (failure.get() instanceof RuntimeException e) {
            throw e;
        } else if (failure.get() instanceof Error e) {
            throw e;
        }
    }
}
