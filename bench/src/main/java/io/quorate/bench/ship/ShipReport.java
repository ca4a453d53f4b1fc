package io.quorate.bench.ship;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.bench.measure.BenchResult;
import io.quorate.bench.measure.Median;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * What was measured.
 *
 * @param entries that the standby received in each round
 * @param valueBytes of each
 */
public record ShipReport(long entries, int valueBytes, List<Round> rounds, Following following) implements BenchResult {
    /**
     * @param shipSeconds from resuming the slot of a standby until it had applied them
     * @param restoreSeconds from asking for a shard until it had applied them from an archive, and that was durable
     * @param restoreUntilWritesSeconds the same until it took writes: its files read again, its leader elected
     * @param diskSeconds for one file of as many bytes, synced at its end
     */
    public record Round(
            double shipSeconds, double restoreSeconds, double restoreUntilWritesSeconds, double diskSeconds) {}

    /**
     * @param appendsPerSecond of the primary while a standby followed
     * @param lagMillis how long ago the standby had everything, as looked at meanwhile
     * @param catchUpMillis from the last acknowledgement until the standby had everything
     */
    public record Following(double appendsPerSecond, List<Double> lagMillis, double catchUpMillis) {
        public Following {
            lagMillis = List.copyOf(lagMillis);
        }
    }

    public ShipReport {
        rounds = List.copyOf(rounds);
    }

    /** That a standby received, in the median round. */
    @JsonProperty
    public double entriesPerSecond() {
        return entries / median(Round::shipSeconds);
    }

    private double median(Function<Round, Double> seconds) {
        return Median.of(rounds.stream().map(seconds).toList());
    }

    private String speed(Function<Round, Double> seconds) {
        double megabytes = entries * valueBytes / 1e6;
        String each = rounds.stream()
                .map(round -> String.format(Locale.ROOT, "%,.0f", megabytes / seconds.apply(round)))
                .collect(Collectors.joining(" "));
        return String.format(Locale.ROOT, "%,.1f MB/s (rounds: %s)", megabytes / median(seconds), each);
    }

    @Override
    public String text() {
        return String.format(
                Locale.ROOT,
                "%,d entries of %,d bytes%nshipped: %,.0f/s, %s%nrestored: %s%nuntil it takes writes: %s%none plain file: %s%n"
                        + "while written to: %,.0f appends/s, standby behind by p50 %.0f ms, max %.0f ms; had everything %.0f ms after the end",
                entries,
                valueBytes,
                entriesPerSecond(),
                speed(Round::shipSeconds),
                speed(Round::restoreSeconds),
                speed(Round::restoreUntilWritesSeconds),
                speed(Round::diskSeconds),
                following.appendsPerSecond(),
                Median.of(following.lagMillis()),
                following.lagMillis().stream().mapToDouble(lag -> lag).max().orElse(0),
                following.catchUpMillis());
    }
}
