package io.quorate.bench.quorate;

import io.quorate.cli.process.ProcessFailedException;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Lsn;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * One write to each of many shards, under a deadline that follows progress. A write that fails is repeated if another shard has committed
 * its write since it was sent, so a slow cluster gets the time that it needs, and one that stands still fails after one client timeout.
 */
final class ShardWrites {
    private final IntFunction<CompletableFuture<AppendOutcome>> append;
    private final Map<Integer, Long> committedAtNanos = new ConcurrentHashMap<>();
    private final Map<Integer, Long> sentAtNanos = new ConcurrentHashMap<>();
    private final AtomicInteger repeated = new AtomicInteger();

    /** Takes the function that sends a write to the shard with a given number. */
    ShardWrites(IntFunction<CompletableFuture<AppendOutcome>> append) {
        this.append = append;
    }

    /**
     * Writes to all shards of a range at once, and returns the LSNs in the order of the shards.
     *
     * @throws ProcessFailedException if a write fails without any progress
     */
    List<Lsn> toEach(int from, int to) {
        List<CompletableFuture<AppendOutcome>> answers =
                IntStream.range(from, to).mapToObj(this::write).toList();
        return IntStream.range(from, to)
                .mapToObj(number -> lsnOf(number, answers.get(number - from).join()))
                .toList();
    }

    private CompletableFuture<AppendOutcome> write(int number) {
        int before = serving();
        sentAtNanos.putIfAbsent(number, System.nanoTime());
        return append.apply(number).thenCompose(outcome -> {
            if (outcome instanceof AppendOutcome.Committed) {
                committedAtNanos.putIfAbsent(number, System.nanoTime());
            } else if (serving() > before) {
                repeated.incrementAndGet();
                return write(number);
            }
            return CompletableFuture.completedFuture(outcome);
        });
    }

    private static Lsn lsnOf(int number, AppendOutcome outcome) {
        if (outcome instanceof AppendOutcome.Committed committed) {
            return committed.lsn();
        }
        throw new ProcessFailedException("a write to shard " + IdleBenchmark.shard(number) + " ended as " + outcome
                + ", and no further shard took a write meanwhile");
    }

    /** Returns how many shards have committed a write. */
    int serving() {
        return committedAtNanos.size();
    }

    int repeated() {
        return repeated.get();
    }

    /** Returns how long a shard's first write has been outstanding after a moment of {@link System#nanoTime}. */
    long nanosWaitedAfter(int number, long momentNanos) {
        long now = System.nanoTime();
        long end = committedAtNanos.getOrDefault(number, now);
        return Math.max(0, Math.min(end - momentNanos, end - sentAtNanos.getOrDefault(number, now)));
    }
}
