package io.quorate.bench.raid;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.bench.measure.BenchResult;
import io.quorate.bench.measure.Median;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * What was measured: rates in megabytes (1,000,000 bytes) a second, of each round.
 *
 * @param fileBytes of the file that was written and read
 * @param redundancy how it was striped
 * @param disk what the disk takes in as many files as there are chunks in a stripe, each synced at its end: chunks and parity have to go there
 * @param stored chunks and parity that were written, of {@code write}
 * @param write of the file
 * @param read of the file
 * @param degraded reads of the file with as many nodes killed as its redundancy allows
 * @param rebuild chunks that were written anew, without a limit
 * @param limit of the rebuilds behind that
 * @param limited what one of them wrote, alone
 * @param gentle what one wrote that left time to others, as a shard's leader does it, while the shard was appended to
 * @param appendsAlone a second, before, between and after such rebuilds
 * @param appendsBeside a second, during each
 */
public record RaidReport(
        long fileBytes,
        String redundancy,
        List<Double> disk,
        List<Double> stored,
        List<Double> write,
        List<Double> read,
        List<Double> degraded,
        double rebuild,
        double limit,
        double limited,
        double gentle,
        List<Double> appendsAlone,
        List<Double> appendsBeside)
        implements BenchResult {
    public RaidReport {
        disk = List.copyOf(disk);
        stored = List.copyOf(stored);
        write = List.copyOf(write);
        read = List.copyOf(read);
        degraded = List.copyOf(degraded);
        appendsAlone = List.copyOf(appendsAlone);
        appendsBeside = List.copyOf(appendsBeside);
    }

    /** Medians. */
    @JsonProperty
    public double storedToDisk() {
        return Median.of(stored) / Median.of(disk);
    }

    /** Medians. */
    @JsonProperty
    public double degradedToHealthy() {
        return Median.of(degraded) / Median.of(read);
    }

    /** Median of the rounds, each against the mean before and after it. */
    @JsonProperty
    public double appendsBesideToAlone() {
        return Median.of(IntStream.range(0, appendsBeside.size())
                .mapToObj(i -> 2 * appendsBeside.get(i) / (appendsAlone.get(i) + appendsAlone.get(i + 1)))
                .toList());
    }

    static String line(String what, List<Double> rates) {
        return line(what, rates, " MB/s");
    }

    private static String line(String what, List<Double> rates, String unit) {
        return String.format(
                Locale.ROOT,
                "%-16s %6.0f%s  (rounds: %s)%n",
                what,
                Median.of(rates),
                unit,
                rates.stream()
                        .map(rate -> String.format(Locale.ROOT, "%.0f", rate))
                        .collect(Collectors.joining(" ")));
    }

    @Override
    public String text() {
        return line("disk", disk)
                + line("chunks written", stored)
                + line("file written", write)
                + line("file read", read)
                + line("degraded read", degraded)
                + String.format(Locale.ROOT, "%-16s %6.0f MB/s%n", "rebuild", rebuild)
                + String.format(Locale.ROOT, "%-16s %6.1f MB/s of %.1f%n", "  with a limit", limited, limit)
                + String.format(Locale.ROOT, "%-16s %6.1f MB/s%n", "  beside appends", gentle)
                + line("appends alone", appendsAlone, "/s")
                + line("  beside it", appendsBeside, "/s")
                + String.format(
                        Locale.ROOT,
                        "chunks to disk %.2f, degraded to healthy %.2f, appends beside a rebuild %.2f",
                        storedToDisk(),
                        degradedToHealthy(),
                        appendsBesideToAlone());
    }
}
