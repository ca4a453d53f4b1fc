package io.quorate.cli.bench.failover;

import io.quorate.cli.bench.load.RequestWindow;
import io.quorate.cli.bench.measure.PutLoad;
import io.quorate.cli.bench.system.KeyValueTarget;
import java.util.Arrays;
import java.util.BitSet;
import java.util.SplittableRandom;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Writes a new key at each call, times the gaps between acknowledgements, and reads the acknowledged keys back. Thread-safe. */
final class AuditedWriter {
    /** This lies above every key of the load. */
    private static final long FIRST_KEY = 1L << 40;

    private static final int MAX_OUTSTANDING = 256;

    private final KeyValueTarget target;
    private final AckGap gap = new AckGap(System.nanoTime());
    private final Semaphore permits = new Semaphore(MAX_OUTSTANDING);
    private final AtomicInteger sent = new AtomicInteger();
    private final AtomicLong failed = new AtomicLong();
    private final BitSet acknowledged = new BitSet();

    AuditedWriter(KeyValueTarget target) {
        this.target = target;
    }

    /** Sends one write, unless too many are unanswered. */
    void write() {
        if (!permits.tryAcquire()) {
            return;
        }
        int number = sent.getAndIncrement();
        long sentAt = System.nanoTime();
        target.put(FIRST_KEY + number, value(number)).whenComplete((nothing, failure) -> {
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

    private synchronized int[] acknowledged() {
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
        RequestWindow.run(numbers.length, MAX_OUTSTANDING, index -> {
            int number = numbers[(int) index];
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
