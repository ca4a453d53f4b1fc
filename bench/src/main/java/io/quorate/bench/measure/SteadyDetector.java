package io.quorate.bench.measure;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.OptionalDouble;

/**
 * Says when a system is warm: slides over the last intervals and judges their windows by a {@link SteadyRule}. A system that does
 * nothing is never steady. Pure; one thread.
 */
public final class SteadyDetector {
    private record Interval(double throughput, double compiling) {}

    private final SteadyRule rule;
    /** The latest ones, oldest first; at most {@link SteadyRule#intervals}. */
    private final Deque<Interval> latest = new ArrayDeque<>();

    public SteadyDetector(SteadyRule rule) {
        this.rule = rule;
    }

    /**
     * Adds one more interval.
     *
     * @param throughput in any unit, from 0
     * @param compiling CPU use of all just-in-time compilers in it, in cores; from 0, which is also what an unknown one counts as
     */
    public void add(double throughput, double compiling) {
        if (!(throughput >= 0)) {
            throw new IllegalArgumentException("throughput not from 0: " + throughput);
        }
        if (!(compiling >= 0)) {
            throw new IllegalArgumentException("compiling not from 0: " + compiling);
        }
        if (latest.size() == rule.intervals()) {
            latest.removeFirst();
        }
        latest.addLast(new Interval(throughput, compiling));
    }

    /** Relative spread of the last windows; empty until there are enough, and while nothing was done in them. */
    public OptionalDouble spread() {
        if (latest.size() < rule.intervals()) {
            return OptionalDouble.empty();
        }
        double[] sums = new double[rule.windows()];
        int i = 0;
        for (Interval interval : latest) {
            sums[i++ / rule.intervalsPerWindow()] += interval.throughput();
        }
        double min = Double.MAX_VALUE;
        double max = 0;
        double total = 0;
        for (double sum : sums) {
            min = Math.min(min, sum);
            max = Math.max(max, sum);
            total += sum;
        }
        return total == 0 ? OptionalDouble.empty() : OptionalDouble.of((max - min) / (total / sums.length));
    }

    /** CPU use of the compilers in the last windows, in cores; 0 as long as there is no interval. */
    public double compiling() {
        return latest.stream().mapToDouble(Interval::compiling).average().orElse(0);
    }

    public boolean isSteady() {
        OptionalDouble spread = spread();
        return spread.isPresent() && spread.getAsDouble() <= rule.maxSpread() && compiling() <= rule.maxCompiling();
    }
}
