package io.quorate.bench.comparison.trial;

import io.quorate.bench.comparison.trial.CallerLoad.Rounds;
import io.quorate.bench.comparison.trial.CallerLoad.Window;
import io.quorate.bench.measure.LatencySummary;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;

/** Adds up one system's windows of one load, which are equally long. */
final class CallerWindows {
    private final List<Window> windows = new ArrayList<>();
    private final Histogram latencies = new Histogram(3);

    /** Adds a window, and returns its line of progress. */
    String add(double perSecond, Histogram nanos, int rounds) {
        Window window = new Window(perSecond, LatencySummary.of(nanos).p99Millis());
        windows.add(window);
        latencies.add(nanos);
        return CompareConditions.text(
                "round %d of %d: %,.0f transfers/s, p99 %.1f ms",
                windows.size(), rounds, perSecond, window.p99Millis());
    }

    Rounds total() {
        double perSecond =
                windows.stream().mapToDouble(Window::perSecond).average().orElseThrow();
        return new Rounds(
                List.copyOf(windows),
                new Window(perSecond, LatencySummary.of(latencies).p99Millis()));
    }

    static Map<CallerLoad, Rounds> totals(Map<CallerLoad, CallerWindows> loads) {
        Map<CallerLoad, Rounds> totals = new EnumMap<>(CallerLoad.class);
        loads.forEach((load, windows) -> totals.put(load, windows.total()));
        return totals;
    }
}
