package io.quorate.tests.chaos;

import static org.awaitility.Awaitility.await;

import io.quorate.bench.load.RequestWindow;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/** Sends transfers at a steady rate: nine in ten to the first ledger, and the rest to the others. */
final class LedgerLoad implements AutoCloseable {
    private static final int TICKS_PER_SECOND = 20;
    /** A ledger with this many unanswered transfers is left out, which shows as a lower rate. */
    private static final int MAX_OUTSTANDING = 4096;

    private static final int PEAK_OUTSTANDING = 256;
    private static final int MAX_FAILURES = 20;

    private final List<AuditedLedger> ledgers;
    private final SplittableRandom random;
    private final Map<AuditedLedger, Semaphore> permits = new ConcurrentHashMap<>();
    private final Recorder latencyMicros = new Recorder(2);
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final ScheduledExecutorService sender = Executors.newSingleThreadScheduledExecutor();

    LedgerLoad(List<AuditedLedger> ledgers, int perSecond, long seed) {
        this.ledgers = List.copyOf(ledgers);
        this.random = new SplittableRandom(seed);
        ledgers.forEach(ledger -> permits.put(ledger, new Semaphore(MAX_OUTSTANDING)));
        sender.scheduleAtFixedRate(
                () -> send(perSecond / TICKS_PER_SECOND), 0, 1000 / TICKS_PER_SECOND, TimeUnit.MILLISECONDS);
    }

    /** Returns how many transfers a second the cluster takes from a client that keeps 256 outstanding. */
    static int peakRate(List<AuditedLedger> ledgers, Duration time, RandomGenerator random)
            throws InterruptedException {
        long began = System.nanoTime();
        long transfers = RequestWindow.run(
                number -> System.nanoTime() - began < time.toNanos(),
                PEAK_OUTSTANDING,
                number -> choose(ledgers, random).transfer(random));
        return (int) (transfers * 1e9 / (System.nanoTime() - began));
    }

    private static AuditedLedger choose(List<AuditedLedger> ledgers, RandomGenerator random) {
        return ledgers.get(random.nextInt(10) > 0 ? 0 : random.nextInt(1, ledgers.size()));
    }

    private void send(int transfers) {
        for (int i = 0; i < transfers; i++) {
            AuditedLedger ledger = choose(ledgers, random);
            if (permits.get(ledger).tryAcquire()) {
                long began = System.nanoTime();
                ledger.transfer(random).whenComplete((applied, failure) -> {
                    if (failure == null) {
                        latencyMicros.recordValue((System.nanoTime() - began) / 1000);
                    } else if (failures.size() < MAX_FAILURES) {
                        failures.add(failure.toString());
                    }
                    permits.get(ledger).release();
                });
            }
        }
    }

    /** Returns the latencies, in microseconds, of the transfers that were acknowledged since the last call. */
    Histogram takeLatencies() {
        return latencyMicros.getIntervalHistogram();
    }

    /** Waits for the outstanding transfers, and returns the first failures. */
    List<String> finish(Duration timeout) {
        close();
        await("the last transfers")
                .atMost(timeout)
                .until(() -> sender.isTerminated()
                        && permits.values().stream().allMatch(free -> free.availablePermits() == MAX_OUTSTANDING));
        return List.copyOf(failures);
    }

    @Override
    public void close() {
        sender.shutdown();
    }
}
