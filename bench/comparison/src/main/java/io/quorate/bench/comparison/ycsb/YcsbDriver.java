package io.quorate.bench.comparison.ycsb;

import io.quorate.bench.system.KeyValueTarget;
import io.quorate.statemachine.client.concurrent.DaemonThreads;
import java.io.IOException;
import java.util.Collections;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import site.ycsb.DB;
import site.ycsb.WorkloadException;
import site.ycsb.measurements.Measurements;
import site.ycsb.measurements.exporter.MeasurementsExporter;
import site.ycsb.workloads.CoreWorkload;

/**
 * Runs YCSB's {@link CoreWorkload} on blocking threads. YCSB's own client would need a new, cold JVM for each workload, and exits with
 * status 0 after an exception.
 *
 * <p>YCSB counts its verdicts in a singleton, so only one phase may run in a JVM at a time. A failed request ends the phase with an
 * {@link IllegalStateException}.
 */
record YcsbDriver(KeyValueTarget store, int records, int threads) {
    /** Inserts every record once. */
    YcsbPhase load() throws IOException, InterruptedException {
        AtomicLong remaining = new AtomicLong(records);
        return measure(
                "load",
                YcsbWorkload.A,
                (core, binding) -> remaining.getAndDecrement() > 0 && core.doInsert(binding, null));
    }

    /** Runs a workload. Each thread asks {@code proceed} before each operation. */
    YcsbPhase run(String name, YcsbWorkload workload, BooleanSupplier proceed)
            throws IOException, InterruptedException {
        return measure(name, workload, (core, binding) -> proceed.getAsBoolean() && core.doTransaction(binding, null));
    }

    private YcsbPhase measure(String name, YcsbWorkload workload, BiPredicate<CoreWorkload, DB> step)
            throws IOException, InterruptedException {
        CoreWorkload core = initialize(workload.properties(records));
        YcsbBinding binding = new YcsbBinding(store);
        Callable<Long> client = () -> {
            long done = 0;
            try {
                while (!core.isStopRequested() && step.test(core, binding)) {
                    done++;
                }
                return done;
            } finally {
                core.requestStop();
            }
        };
        int verifiedBefore = VerifiedReads.total();
        ExecutorService pool = Executors.newFixedThreadPool(threads, DaemonThreads.named("ycsb"));
        try {
            long start = System.nanoTime();
            long operations = 0;
            for (Future<Long> done : pool.invokeAll(Collections.nCopies(threads, client))) {
                operations += done.get();
            }
            double perSecond = operations * 1e9 / (System.nanoTime() - start);
            long verified = Integer.toUnsignedLong(VerifiedReads.total() - verifiedBefore);
            return new YcsbPhase(name, operations, perSecond, binding.reads(), binding.writes(), verified);
        } catch (ExecutionException e) {
            throw new IllegalStateException(
                    "phase " + name + ": " + e.getCause().getMessage(), e);
        } finally {
            pool.shutdownNow();
        }
    }

    private static CoreWorkload initialize(Properties properties) {
        Measurements.setProperties(properties);
        CoreWorkload core = new CoreWorkload();
        try {
            core.init(properties);
        } catch (WorkloadException e) {
            throw new IllegalStateException("YCSB rejected " + properties, e);
        }
        return core;
    }

    /** Picks the number of successful checks out of YCSB's measurements. That counter has 32 bits, and may wrap. */
    private static final class VerifiedReads implements MeasurementsExporter {
        private int count;

        static int total() throws IOException {
            VerifiedReads reads = new VerifiedReads();
            Measurements.getMeasurements().exportMeasurements(reads);
            return reads.count;
        }

        @Override
        public void write(String metric, String measurement, int value) {
            if (metric.equals("VERIFY") && measurement.equals("Return=OK")) {
                count = value;
            }
        }

        @Override
        public void write(String metric, String measurement, long value) {}

        @Override
        public void write(String metric, String measurement, double value) {}

        @Override
        public void close() {}
    }
}
