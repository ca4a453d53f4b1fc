package io.quorate.bench.comparison.trial;

import io.quorate.bench.load.LoadOperation;
import io.quorate.bench.load.RepeatableRequests;
import io.quorate.bench.system.KeyValueTarget;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;

/**
 * Reads random keys of a set that it has written, and checks each value. The set is small and the same for every system, so a read's
 * cost depends neither on the disk nor on how much the earlier phases wrote.
 */
final class CheckedReads implements LoadOperation {
    static final int MAX_KEYS = 10_000;
    /** This lies above the keys of the write loads, and below those that are written during transfers and kills. */
    private static final long FIRST_KEY = 1L << 32;

    private static final int FILL_OUTSTANDING = 256;

    private final KeyValueTarget target;
    private final int keys;
    private final LongFunction<byte[]> values;
    private final AtomicLong sent = new AtomicLong();
    private final AtomicLong wrong = new AtomicLong();

    private CheckedReads(KeyValueTarget target, int keys, LongFunction<byte[]> values) {
        this.target = target;
        this.keys = keys;
        this.values = values;
    }

    /** Writes the keys, at most {@link #MAX_KEYS}, and returns the operation that reads them. */
    static CheckedReads write(KeyValueTarget target, int keys, LongFunction<byte[]> values)
            throws InterruptedException {
        int count = Math.min(keys, MAX_KEYS);
        RepeatableRequests.DEFAULT.sendAll(
                count, FILL_OUTSTANDING, number -> target.put(FIRST_KEY + number, values.apply(number)));
        return new CheckedReads(target, count, values);
    }

    @Override
    public CompletableFuture<Void> begin(int client, long sequence) {
        int number = new SplittableRandom(sent.getAndIncrement()).nextInt(keys);
        return target.get(FIRST_KEY + number).thenAccept(found -> {
            if (!Arrays.equals(found, values.apply(number))) {
                wrong.incrementAndGet();
                throw new IllegalStateException("key " + (FIRST_KEY + number) + " lacks the value that was written");
            }
        });
    }

    /** The reads that found no value, or another one. */
    long wrong() {
        return wrong.get();
    }
}
