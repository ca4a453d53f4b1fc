package io.quorate.bench.measure;

import io.quorate.bench.load.ErrorCount;
import io.quorate.bench.load.Interval;
import io.quorate.bench.load.LoadClock;
import io.quorate.bench.load.LoadGenerator;
import io.quorate.bench.load.LoadRecorder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import org.HdrHistogram.Histogram;

/**
 * Conducts one run: starts the load, watches it until it is steady, measures, stops it and waits for the last answers.
 *
 * <p>The load never pauses between warm-up and measured time. One use, one thread.
 */
public final class Measurement {

    private final MeasurementPlan plan;
    private final LoadClock clock;
    private final DoubleSupplier compilerSeconds;
    private final MeasurementObserver observer;
    private final LoadRecorder recorder;
    private final LoadGenerator generator;

    /**
     * The function makes the generator that records into the recorder it is given.
     *
     * @param compilerSeconds CPU time that the just-in-time compilers of all processes have used so far
     */
    public Measurement(
            MeasurementPlan plan,
            LoadClock clock,
            DoubleSupplier compilerSeconds,
            Function<LoadRecorder, LoadGenerator> generator,
            MeasurementObserver observer) {
        this.plan = plan;
        this.clock = clock;
        this.compilerSeconds = compilerSeconds;
        this.observer = observer;
        this.recorder = new LoadRecorder(clock.nanoTime());
        this.generator = generator.apply(recorder);
    }

    /** Runs all phases and returns when every operation has an outcome or was given up. */
    public MeasuredRun run() throws InterruptedException {
        long start = clock.nanoTime();
        generator.start();
        SteadyDetector detector = new SteadyDetector(plan.steady());
        List<Sample> warmup = warmUp(start, detector);
        long begin = clock.nanoTime();
        observer.measuredTimeBegins(
                detector.isSteady(), detector.spread().orElse(Double.NaN), detector.compiling(), (begin - start) / 1e9);
        List<Sample> measured = measure(begin);
        long end = clock.nanoTime();
        generator.stop();
        observer.measuredTimeEnds();
        Interval drained = generator.drain(plan.drainTimeout());
        return summary(start, begin, end, detector, warmup, measured, drained);
    }

    private record Sample(Interval interval, long backlog) {
        IntervalStats stats(long originNanos) {
            return IntervalStats.of(interval, originNanos, backlog);
        }
    }

    private Sample next(long atNanos) throws InterruptedException {
        clock.sleepUntil(atNanos);
        long backlog = generator.backlog();
        return new Sample(recorder.take(clock.nanoTime()), backlog);
    }

    private List<Sample> warmUp(long start, SteadyDetector detector) throws InterruptedException {
        List<Sample> samples = new ArrayList<>();
        long step = plan.interval().toNanos();
        long elapsed = 0;
        double compiled = compilerSeconds.getAsDouble();
        while (elapsed < plan.maxWarmup().toNanos()
                && !(elapsed >= plan.minWarmup().toNanos() && detector.isSteady())) {
            Sample sample = next(start + (samples.size() + 1) * step);
            samples.add(sample);
            observer.interval(sample.stats(start), true);
            double before = compiled;
            compiled = compilerSeconds.getAsDouble();
            long now = clock.nanoTime() - start;
            detector.add(
                    sample.interval().requestsPerSecond(), Math.max(0, compiled - before) / ((now - elapsed) / 1e9));
            elapsed = now;
        }
        return samples;
    }

    private List<Sample> measure(long begin) throws InterruptedException {
        List<Sample> samples = new ArrayList<>();
        for (int i = 1; i <= plan.measuredIntervals(); i++) {
            Sample sample = next(begin + i * plan.interval().toNanos());
            samples.add(sample);
            observer.interval(sample.stats(begin), false);
        }
        return samples;
    }

    private MeasuredRun summary(
            long start,
            long begin,
            long end,
            SteadyDetector detector,
            List<Sample> warmup,
            List<Sample> measured,
            Interval drained) {
        Histogram latencies = drained.latencies();
        Map<String, ErrorCount> errors = new TreeMap<>();
        drained.errors().forEach(e -> errors.merge(e.kind(), e, ErrorCount::plus));
        long answered = 0;
        long maxBacklog = 0;
        for (Sample sample : measured) {
            answered += sample.interval().latencies().getTotalCount();
            latencies.add(sample.interval().latencies());
            sample.interval().errors().forEach(e -> errors.merge(e.kind(), e, ErrorCount::plus));
            maxBacklog = Math.max(maxBacklog, sample.backlog());
        }
        double seconds = (end - begin) / 1e9;
        return new MeasuredRun(
                answered / seconds,
                LatencySummary.of(latencies),
                List.copyOf(errors.values()),
                detector.isSteady(),
                detector.spread().orElse(Double.NaN),
                plan.practice().toNanos() / 1e9 + (begin - start) / 1e9,
                seconds,
                maxBacklog,
                warmup.stream().map(s -> s.stats(begin)).toList(),
                measured.stream().map(s -> s.stats(begin)).toList());
    }
}
