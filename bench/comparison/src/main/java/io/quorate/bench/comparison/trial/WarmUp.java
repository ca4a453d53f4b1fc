package io.quorate.bench.comparison.trial;

import io.quorate.bench.load.ErrorCount;
import io.quorate.bench.load.Interval;
import io.quorate.bench.load.LoadClock;
import io.quorate.bench.load.LoadGenerator;
import io.quorate.bench.load.LoadRecorder;
import io.quorate.bench.measure.SteadyDetector;
import io.quorate.bench.measure.SteadyRule;
import java.time.Duration;
import java.util.function.DoubleSupplier;
import java.util.function.Function;

/**
 * Runs a load until the JIT compilers are nearly idle. The throughput need not be steady, because compactions keep it from that.
 *
 * @param limit the longest warm-up
 * @param maxCompilerCores what all compilers together may use on average over the last ten seconds, or over a shorter limit
 */
public record WarmUp(Duration limit, double maxCompilerCores) {
    static final int WINDOW_SECONDS = 10;

    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(30);

    /**
     * How a warm-up ended.
     *
     * @param warm false if it reached its limit while the compilers were busy or no request succeeded
     * @param compilerCores what the compilers used at its end
     * @param errors the requests that failed
     */
    public record Result(boolean warm, double seconds, double compilerCores, long errors) {}

    /** @param compilerSeconds the CPU time that all compilers have used so far */
    Result run(Function<LoadRecorder, LoadGenerator> load, DoubleSupplier compilerSeconds, LoadClock clock)
            throws InterruptedException {
        long step = Math.min(Duration.ofSeconds(1).toNanos(), limit.toNanos() / WINDOW_SECONDS);
        SteadyDetector detector =
                new SteadyDetector(new SteadyRule(WINDOW_SECONDS, 1, Double.POSITIVE_INFINITY, maxCompilerCores));
        double compiled = compilerSeconds.getAsDouble();
        long start = clock.nanoTime();
        LoadRecorder recorder = new LoadRecorder(start);
        LoadGenerator generator = load.apply(recorder);
        long errors = 0;
        generator.start();
        for (long elapsed = step; elapsed <= limit.toNanos() && !detector.isSteady(); elapsed += step) {
            clock.sleepUntil(start + elapsed);
            Interval interval = recorder.take(clock.nanoTime());
            double before = compiled;
            compiled = compilerSeconds.getAsDouble();
            detector.add(interval.requestsPerSecond(), (compiled - before) * 1e9 / step);
            errors += errorsIn(interval);
        }
        double seconds = (clock.nanoTime() - start) / 1e9;
        generator.stop();
        errors += errorsIn(generator.drain(DRAIN_TIMEOUT));
        return new Result(detector.isSteady(), seconds, detector.compiling(), errors);
    }

    private static long errorsIn(Interval interval) {
        return interval.errors().stream().mapToLong(ErrorCount::count).sum();
    }
}
