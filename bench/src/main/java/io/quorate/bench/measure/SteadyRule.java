package io.quorate.bench.measure;

/**
 * When a system counts as warm: its throughput agrees with itself, and its compilers have little left to do. The first alone is not
 * enough: a lone writer of processes whose compilers take all the CPU is served slowly and evenly.
 *
 * @param windows how many windows in a row are compared, from 2
 * @param intervalsPerWindow length of a window in intervals of the measurement, from 1
 * @param maxSpread largest accepted relative spread of their throughput, {@code (max - min) / mean}; above 0
 * @param maxCompiling largest accepted CPU use of all just-in-time compilers in those windows, in cores; from 0
 */
public record SteadyRule(int windows, int intervalsPerWindow, double maxSpread, double maxCompiling) {
    public SteadyRule {
        if (windows < 2) {
            throw new IllegalArgumentException("windows < 2: " + windows);
        }
        if (intervalsPerWindow < 1) {
            throw new IllegalArgumentException("intervalsPerWindow < 1: " + intervalsPerWindow);
        }
        if (!(maxSpread > 0)) {
            throw new IllegalArgumentException("maxSpread not above 0: " + maxSpread);
        }
        if (!(maxCompiling >= 0)) {
            throw new IllegalArgumentException("maxCompiling not from 0: " + maxCompiling);
        }
    }

    /** Intervals that must have passed before the rule can hold. */
    public int intervals() {
        return windows * intervalsPerWindow;
    }
}
