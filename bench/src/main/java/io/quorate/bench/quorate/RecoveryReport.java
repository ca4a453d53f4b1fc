package io.quorate.bench.quorate;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * The course of a recovery after a kill of all nodes.
 *
 * @param processors how many the run could use
 * @param samples the last one was taken when all shards served, or when the run gave up
 * @param clientDelaySeconds the longest time from a poll that found a shard's leader to the acknowledgement of that shard's write
 * @param repeatedWrites writes that failed while other shards made progress
 * @param failure why the run gave up; empty if it did not
 */
public record RecoveryReport(
        String consensus,
        int shards,
        int processors,
        List<Sample> samples,
        double clientDelaySeconds,
        int repeatedWrites,
        String failure) {
    public RecoveryReport {
        samples = List.copyOf(samples);
    }

    /**
     * The totals since the processes were started.
     *
     * @param serving the shards that have acknowledged a write
     * @param elections those of all data shards, as of the last poll
     * @param cpuSeconds of the nodes and the client
     */
    public record Sample(double seconds, int serving, long elections, long metadataElections, double cpuSeconds) {
        String summary(int shards) {
            return String.format(
                    Locale.ROOT,
                    "%.0f s: %d of %d shards serve, after %d elections (and %d of meta) and %.0f CPU seconds",
                    seconds,
                    serving,
                    shards,
                    elections,
                    metadataElections,
                    cpuSeconds);
        }

        private String row() {
            return String.format(
                    Locale.ROOT,
                    "%7.0f %8d %10d %8d %12.0f",
                    seconds,
                    serving,
                    elections,
                    metadataElections,
                    cpuSeconds);
        }
    }

    String text() {
        return String.format(
                Locale.ROOT,
                "Recovery of %d %s shards on %d %s:\nseconds  serving  elections  of meta  CPU seconds\n%s\n"
                        + "Elections for each shard: %.2f. Repeated writes: %d. Longest delay from a leader to its client: %.1f s.",
                shards,
                consensus,
                processors,
                processors == 1 ? "processor" : "processors",
                samples.stream().map(Sample::row).collect(Collectors.joining("\n")),
                (double) samples.get(samples.size() - 1).elections() / shards,
                repeatedWrites,
                clientDelaySeconds);
    }
}
