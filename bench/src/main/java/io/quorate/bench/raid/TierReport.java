package io.quorate.bench.raid;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.bench.measure.BenchResult;
import io.quorate.bench.measure.Median;
import java.util.List;
import java.util.Locale;

/**
 * What was measured: rates in megabytes (1,000,000 bytes) a second, of each round.
 *
 * @param redundancy of the stripes
 * @param valueBytes of each entry in the log
 * @param segments moved in each round, or one more
 * @param disk what the disk takes in as many files as there are chunks in a stripe: chunks and parity have to go there
 * @param copied the same while the segments are read, and nothing else is done with them
 * @param stored chunks and parity that the leader wrote, up to the commit of the last segment
 * @param warmup the same in the rounds before, in the first of which the leader's own code is cold
 * @param busyCores of the whole machine while segments were moved, median; 0 where the system does not tell
 */
public record TierReport(
        String redundancy,
        int valueBytes,
        int segments,
        List<Double> disk,
        List<Double> copied,
        List<Double> stored,
        List<Double> warmup,
        double busyCores)
        implements BenchResult {
    public TierReport {
        disk = List.copyOf(disk);
        copied = List.copyOf(copied);
        stored = List.copyOf(stored);
        warmup = List.copyOf(warmup);
    }

    /** Medians. */
    @JsonProperty
    public double storedToDisk() {
        return Median.of(stored) / Median.of(disk);
    }

    /** Medians. */
    @JsonProperty
    public double copiedToDisk() {
        return Median.of(copied) / Median.of(disk);
    }

    @Override
    public String text() {
        return RaidReport.line("disk", disk)
                + RaidReport.line("  beside reading", copied)
                + RaidReport.line("chunks written", stored)
                + RaidReport.line("  warming up", warmup)
                + String.format(
                        Locale.ROOT,
                        "chunks to disk %.2f, with %.2f of %d cores busy; reading and writing alone %.2f",
                        storedToDisk(),
                        busyCores,
                        Runtime.getRuntime().availableProcessors(),
                        copiedToDisk());
    }
}
