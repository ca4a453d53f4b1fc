package io.quorate.bench.failover;

import io.quorate.bench.load.RepeatableRequests;
import io.quorate.bench.measure.PutLoad;
import io.quorate.bench.system.KeyValueTarget;
import java.util.Arrays;
import java.util.BitSet;
import java.util.SplittableRandom;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Writes the next key at each call, times the gaps between acknowledgements, and reads the acknowledged keys back. Thread-safe. */
final class AuditedWriter {
    /** This lies above every key of the load. */
    private static final long FIRST_KEY = 1L << 40;

    private static final int MAX_OUTSTANDING = 256;

    private final KeyValueTarget target;
    private final AckGap gap = new AckGap(System.nanoTime());
    private final Semaphore permits;
    private final int keys;
    private final AtomicInteger sent = new AtomicInteger();
    private final AtomicLong failed = new AtomicLong();
    private final BitSet acknowledged = new BitSet();

    AuditedWriter(KeyValueTarget target) {
        this(target, MAX_OUTSTANDING, Integer.MAX_VALUE);
    }

    /** @param keys after so many it starts again with the first */
    AuditedWriter(KeyValueTarget target, int outstanding, int keys) {
        this.target = target;
        this.permits = new Semaphore(outstanding);
        this.keys = keys;
    }

    /** Sends one write, unless too many are unanswered. */
    void write() {
        if (!permits.tryAcquire()) {
            return;
        }
        int number = sent.getAndIncrement();
        long sentAt = System.nanoTime();
        target.put(FIRST_KEY + number % keys, value(number % keys)).whenComplete((nothing, failure) -> {
            if (failure == null) {
                acknowledge(number, sentAt);
            } else {
                failed.incrementAndGet();
            }
            permits.release();
        });
    }

    private synchronized void acknowledge(int number, long sentAt) {
        gap.acknowledged(sentAt, System.nanoTime());
        acknowledged.set(number);
    }

    synchronized int[] acknowledged() {
        return acknowledged.stream().toArray();
    }

    AckGap gap() {
        return gap;
    }

    long failed() {
        return failed.get();
    }

    LeaderChanges.ReadBack readBack() throws InterruptedException {
        int[] numbers = acknowledged();
        AtomicLong lost = new AtomicLong();
        RepeatableRequests.DEFAULT.sendAll(numbers.length, MAX_OUTSTANDING, index -> {
            int number = numbers[(int) index] % keys;
            return target.get(FIRST_KEY + number)
                    .thenAccept(found -> lost.addAndGet(Arrays.equals(found, value(number)) ? 0 : 1));
        });
        return new LeaderChanges.ReadBack(numbers.length, lost.get());
    }

    private static byte[] value(int number) {
        byte[] value = new byte[PutLoad.VALUE_BYTES];
        new SplittableRandom(number).nextBytes(value);
        return value;
    }
}
