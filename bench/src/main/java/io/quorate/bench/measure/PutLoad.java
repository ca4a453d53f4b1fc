package io.quorate.bench.measure;

import io.quorate.bench.load.ErrorCount;
import io.quorate.bench.load.Interval;
import io.quorate.bench.load.LoadClock;
import io.quorate.bench.load.LoadGenerator;
import io.quorate.bench.load.LoadMode;
import io.quorate.bench.load.LoadOperation;
import io.quorate.bench.load.LoadRecorder;
import io.quorate.bench.load.OperationKind;
import io.quorate.bench.load.Workload;
import io.quorate.bench.system.KeyValueTarget;
import io.quorate.cli.process.ProcessCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.HdrHistogram.Histogram;

/** Puts incompressible values under uniformly random keys for a fixed time. Every instance makes the same choices. */
public final class PutLoad {
    public static final int VALUE_BYTES = 256;

    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(30);
    /** There are so many that a block of a table rarely holds one twice. */
    private final byte[][] values = new byte[4096][VALUE_BYTES];

    private final AtomicLong sent = new AtomicLong();
    private final ProcessCluster processes;
    private final LoadClock clock;

    public PutLoad(ProcessCluster processes, LoadClock clock) {
        this.processes = processes;
        this.clock = clock;
        Arrays.stream(values).forEach(new SplittableRandom(1)::nextBytes);
    }

    /** One of the values, which the caller must not change. */
    public byte[] value(long number) {
        return values[(int) (number % values.length)];
    }

    /**
     * The figures of a load, and what each server used meanwhile.
     *
     * @param latencies of all operations that succeeded, including those that were answered after the load's {@code seconds}
     */
    public record Measured(PutFigures figures, List<ProcessCpu> servers, Histogram latencies, double seconds) {}

    public LoadOperation puts(KeyValueTarget target, long keys) {
        return (client, sequence) -> put(target, keys);
    }

    /** Returns a closed loop. A single client blocks on a thread of its own. */
    public LoadGenerator generator(LoadOperation operation, int outstanding, LoadRecorder recorder) {
        LoadMode mode = outstanding == 1 ? LoadMode.BLOCKING : LoadMode.CLOSED;
        Workload workload = new Workload(OperationKind.APPEND, mode, outstanding, 1, 1, VALUE_BYTES, 1, 0);
        return LoadGenerator.of(workload, operation, recorder, clock);
    }

    /** Measures a closed loop of puts. */
    public PutFigures run(KeyValueTarget target, long keys, int outstanding, Duration duration)
            throws InterruptedException {
        return measure(puts(target, keys), outstanding, duration, false).figures();
    }

    /**
     * Measures a closed loop of any operation.
     *
     * @param pollCompilers whether to read their CPU time every second, which also counts compiler threads that end, but takes CPU time
     */
    public Measured measure(LoadOperation operation, int outstanding, Duration duration, boolean pollCompilers)
            throws InterruptedException {
        return measure(operation, outstanding, duration, pollCompilers, elapsed -> false);
    }

    /** The same, but it ends before the limit if {@code finished} says so. That is asked after every second, with the time so far. */
    public Measured measure(
            LoadOperation operation,
            int outstanding,
            Duration limit,
            boolean pollCompilers,
            Predicate<Duration> finished)
            throws InterruptedException {
        CpuMeter meter = CpuMeter.of(processes);
        CpuMeter.Sample before = meter.sample();
        long start = clock.nanoTime();
        LoadRecorder recorder = new LoadRecorder(start);
        LoadGenerator generator = generator(operation, outstanding, recorder);
        Histogram latencies = new Histogram(3);
        List<Long> series = new ArrayList<>();
        List<ErrorCount> errors = new ArrayList<>();
        long end = start;
        generator.start();
        for (long elapsed = 0; elapsed < limit.toNanos(); elapsed += SECOND_NANOS) {
            clock.sleepUntil(start + Math.min(elapsed + SECOND_NANOS, limit.toNanos()));
            end = clock.nanoTime();
            Interval second = recorder.take(end);
            latencies.add(second.latencies());
            series.add(Math.round(second.requestsPerSecond()));
            errors.addAll(second.errors());
            if (pollCompilers) {
                meter.compilerSeconds();
            }
            if (finished.test(Duration.ofNanos(end - start))) {
                break;
            }
        }
        CpuSplit cpu = meter.between(before, meter.sample());
        double perSecond = latencies.getTotalCount() * 1e9 / (end - start);
        // Late answers count for latency, so that a stall at the end is not hidden.
        generator.stop();
        Interval late = generator.drain(DRAIN_TIMEOUT);
        latencies.add(late.latencies());
        errors.addAll(late.errors());
        return new Measured(
                figures(perSecond, LatencySummary.of(latencies), cpu, errors, series),
                cpu.processes().subList(0, cpu.processes().size() - 1),
                latencies,
                (end - start) / 1e9);
    }

    private CompletableFuture<Void> put(KeyValueTarget target, long keys) {
        long number = sent.getAndIncrement();
        return target.put(new SplittableRandom(number).nextLong(keys), value(number));
    }

    private static PutFigures figures(
            double perSecond, LatencySummary latency, CpuSplit cpu, List<ErrorCount> errors, List<Long> series) {
        double microsPerCore = perSecond == 0 ? 0 : 1e6 / perSecond;
        double clientCores = cpu.processes().get(cpu.processes().size() - 1).cores();
        return new PutFigures(
                perSecond,
                latency.p50Millis(),
                latency.p99Millis(),
                latency.maxMillis(),
                (cpu.totalCores() - clientCores) * microsPerCore,
                clientCores * microsPerCore,
                cpu.compilerCores() * microsPerCore,
                cpu.otherCores().orElse(0),
                errors,
                series);
    }
}
