package io.quorate.server.api;

import io.quorate.wal.resource.HeapShares;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Limits how many large bodies are decoded at once, because a body takes many times its size until it has become a command. The others
 * wait in order and without a thread; their lane bounds their number. Thread-safe.
 */
final class BodyDecoders {
    static final int LARGE_BYTES = 16 << 10;

    private static final long BYTES_PER_DECODER = 64 << 20;

    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private long free;

    BodyDecoders(HeapShares heap) {
        this.free = Math.max(1, heap.bytesOf(HeapShares.Share.HTTP_DECODING) / BYTES_PER_DECODER);
    }

    /** Returns an executor that runs its tasks on these threads, within the limit. The tasks must not throw. */
    Executor on(Executor threads) {
        return task -> {
            if (start(task)) {
                try {
                    threads.execute(() -> drain(task));
                } catch (RejectedExecutionException stopping) {
                    drain(task);
                }
            }
        };
    }

    private synchronized boolean start(Runnable task) {
        if (free == 0) {
            waiting.add(task);
            return false;
        }
        free--;
        return true;
    }

    private void drain(Runnable first) {
        for (Optional<Runnable> task = Optional.of(first); task.isPresent(); task = next()) {
            task.get().run();
        }
    }

    private synchronized Optional<Runnable> next() {
        if (waiting.isEmpty()) {
            free++;
        }
        return Optional.ofNullable(waiting.poll());
    }
}
