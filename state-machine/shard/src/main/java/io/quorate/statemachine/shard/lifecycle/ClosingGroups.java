package io.quorate.statemachine.shard.lifecycle;

import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.engine.ThreadOwner.Stop;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes groups side by side, on threads of their own: each waits for its disk, and for an apply that is under way, which may
 * never end. No thread that others need waits for that.
 */
public final class ClosingGroups {
    private static final Logger log = LoggerFactory.getLogger(ClosingGroups.class);

    /** Longer than any healthy disk or application takes. */
    public static final Duration PATIENCE = Duration.ofSeconds(30);

    /** For the checkpoints of all replicas of a stopping node. With the drain and {@link #ANSWERS}, it fits a grace period of 30 s. */
    public static final Duration CHECKPOINTS = Duration.ofSeconds(10);

    /** Those checkpoints get this much more time for each MiB of dirty rows, which is about what a small machine needs. */
    private static final Duration TIME_PER_DIRTY_MIB = Duration.ofMillis(20);

    /** A leader without a majority gives up before, and a healthy one has answered before. */
    private static final Duration ANSWERS = Duration.ofSeconds(5);

    /** A leader whose majority has stopped before it cannot log its last outcomes. */
    private static final Duration LAST_OUTCOMES = Duration.ofSeconds(1);

    private static final int THREADS = 16;
    private static final long LOOK_AGAIN_NANOS = 5_000_000;

    private ClosingGroups() {}

    /** Begins to close; completes when all are closed or have failed. */
    public static CompletableFuture<Void> begin(ThreadOwner threads, List<Runnable> closings) {
        // A pool would reject these once its owner has stopped, and the groups would stay open.
        Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
        CompletableFuture<Void> closed = CompletableFuture.allOf(closings.stream()
                .map(closing -> CompletableFuture.runAsync(closing, waiting::add))
                .toArray(CompletableFuture[]::new));
        ThreadFactory closers = threads.tasks("closes-group", Stop.FINISH);
        for (int i = 0; i < Math.min(THREADS, closings.size()); i++) {
            closers.newThread(() -> Stream.generate(waiting::poll)
                            .takeWhile(Objects::nonNull)
                            .forEach(Runnable::run))
                    .start();
        }
        return closed;
    }

    /**
     * Until shards that take nothing new have answered what consensus was handed, so that nobody is left in doubt; for a bounded time.
     */
    static void awaitAnswers(Collection<ShardReplica> shards) {
        if (!isSoon(() -> shards.stream().allMatch(ShardReplica::hasAnswered), ANSWERS)) {
            log.warn(
                    "not all appends were committed before their shards closed; who made them cannot know whether they will be");
            return;
        }
        List<CompletableFuture<Void>> logged =
                shards.stream().map(shard -> shard.appends().logLastOutcomes()).toList();
        isSoon(() -> logged.stream().allMatch(CompletableFuture::isDone), LAST_OUTCOMES);
    }

    /** @throws IOException if that does not end in time; whatever does not end goes on */
    public static void await(BooleanSupplier closed, Duration atMost, String what) throws IOException {
        if (!isSoon(closed, atMost)) {
            if (Thread.currentThread().isInterrupted()) {
                throw new InterruptedIOException("interrupted while " + what + " was closed");
            }
            throw new IOException(what + " did not close within " + atMost.toMillis()
                    + " ms: its disk or its application hangs; if it stays so, restart the node");
        }
    }

    /** Whether it comes true before the time is over or the thread is interrupted. */
    private static boolean isSoon(BooleanSupplier wanted, Duration atMost) {
        long deadline = System.nanoTime() + atMost.toNanos();
        while (!wanted.getAsBoolean()) {
            if (deadline - System.nanoTime() <= 0 || Thread.currentThread().isInterrupted()) {
                return false;
            }
            LockSupport.parkNanos(LOOK_AGAIN_NANOS);
        }
        return true;
    }

    /** Returns the time for a stopping node's checkpoints, which must first write the dirty rows of all its stores. */
    static Duration checkpointTime(Duration timeout, long dirtyBytes) {
        return timeout.plus(TIME_PER_DIRTY_MIB.multipliedBy(dirtyBytes >> 20));
    }
}
