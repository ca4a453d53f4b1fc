package io.quorate.bench.measure;

import java.time.Duration;

/** Told what a measurement does, on the measuring thread, between intervals: be quick. */
public interface MeasurementObserver {
    /** The fill or the final check reports its progress. */
    default void progress(String line) {}

    /** The practice begins. */
    default void practiceBegins(int clients, Duration time) {}

    /** An interval ended; {@link IntervalStats#endSeconds} counts from the beginning of its phase. */
    default void interval(IntervalStats stats, boolean warmup) {}

    /**
     * The warm-up ended.
     *
     * @param spread as in {@link MeasuredRun#spread}
     * @param compiling CPU use of the just-in-time compilers at its end, in cores
     */
    default void measuredTimeBegins(boolean steady, double spread, double compiling, double warmupSeconds) {}

    /** The measured time ended; open operations are waited for. */
    default void measuredTimeEnds() {}
}
