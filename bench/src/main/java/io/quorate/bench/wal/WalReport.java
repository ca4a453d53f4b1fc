package io.quorate.bench.wal;

import io.quorate.bench.measure.BenchResult;
import io.quorate.bench.measure.Median;
import java.util.List;
import java.util.Locale;

/**
 * What was measured. Of several rounds the median counts.
 *
 * @param appends of each round
 * @param readBytesPerSecond of entries, from the page cache, of each pass over the log
 * @param logBytes of the log that was read and opened
 * @param openMillis to open it, with its last segment unsealed, of each time
 */
public record WalReport(List<Appends> appends, List<Double> readBytesPerSecond, long logBytes, List<Double> openMillis)
        implements BenchResult {
    /**
     * One round.
     *
     * @param perSecond entries that were appended
     * @param perSync entries that shared an fsync
     * @param barePerSecond one thread that makes the log's very writes and fsyncs again, in entries
     * @param unframedPerSecond one that writes the records alone, without frames and sync marks, as many to an fsync
     */
    public record Appends(double perSecond, double perSync, double barePerSecond, double unframedPerSecond) {
        double ratio() {
            return perSecond / barePerSecond;
        }
    }

    public WalReport {
        appends = List.copyOf(appends);
        readBytesPerSecond = List.copyOf(readBytesPerSecond);
        openMillis = List.copyOf(openMillis);
    }

    public double appendRatio() {
        return Median.of(appends.stream().map(Appends::ratio).toList());
    }

    @Override
    public String text() {
        StringBuilder text = new StringBuilder();
        for (Appends round : appends) {
            text.append(String.format(
                    Locale.ROOT,
                    "append: %,.0f/s, %.1f an fsync; bare loop %,.0f/s; ratio %.2f; to records alone %.2f%n",
                    round.perSecond,
                    round.perSync,
                    round.barePerSecond,
                    round.ratio(),
                    round.perSecond / round.unframedPerSecond));
        }
        return text
                + String.format(
                        Locale.ROOT,
                        "append, median ratio to the bare loop: %.2f%nread: %,.0f MB/s (%s)%nopen a log of %,d MB: %,.0f ms (%s)",
                        appendRatio(),
                        Median.of(readBytesPerSecond) / 1e6,
                        list(readBytesPerSecond, 1e6),
                        logBytes / 1_000_000,
                        Median.of(openMillis),
                        list(openMillis, 1));
    }

    private static String list(List<Double> values, double unit) {
        return String.join(
                " ",
                values.stream()
                        .map(value -> String.format(Locale.ROOT, "%.0f", value / unit))
                        .toList());
    }
}
