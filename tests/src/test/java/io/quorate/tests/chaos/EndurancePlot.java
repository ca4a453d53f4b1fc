package io.quorate.tests.chaos;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/** Draws the samples of an endurance run as SVG: five panels over one time axis, with a line at each fault. */
final class EndurancePlot {
    private static final int LEFT = 70;
    private static final int WIDTH = 900;
    private static final int HEIGHT = 120;
    private static final int GAP = 40;
    private static final int PANELS = 5;
    private static final List<String> COLOURS = List.of("#1668c7", "#e07b00", "#1a9a6c", "#8a4fd0");

    /** The load since the previous sample, and each node's footprint. */
    record Sample(double minute, double perSecond, double p99Millis, List<NodeFootprint> nodes) {}

    private final StringBuilder svg = new StringBuilder();
    private final List<Sample> samples;
    private final double minutes;
    private int top = GAP + GAP;

    private EndurancePlot(List<Sample> samples) {
        this.samples = samples;
        this.minutes = samples.get(samples.size() - 1).minute();
    }

    /** @param faults their names, by the minute at which they began */
    static String svg(List<Sample> samples, Map<Double, String> faults) {
        EndurancePlot plot = new EndurancePlot(samples);
        int bottom = GAP + PANELS * (HEIGHT + GAP);
        plot.add(
                "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 %d %d' font-family='sans-serif' font-size='12'>",
                LEFT + WIDTH + GAP, bottom + GAP);
        plot.add("<rect width='100%%' height='100%%' fill='white'/>");
        faults.forEach((minute, name) -> plot.add(
                "<path d='M%1$.0f %2$dV%3$d' stroke='#ccc'/><text transform='translate(%1$.0f %2$d) rotate(-35)'>%4$s</text>",
                plot.x(minute), GAP + GAP / 2, bottom, name));
        plot.panel("Transfers/s", List.of(Sample::perSecond));
        plot.panel("p99, ms", List.of(Sample::p99Millis));
        plot.panel("Heap after a collection, MiB", plot.byNode(NodeFootprint::heapMiB));
        plot.panel("RSS, MiB", plot.byNode(NodeFootprint::residentMiB));
        plot.panel("Disk, MiB", plot.byNode(NodeFootprint::diskMiB));
        for (int minute = 0; minute <= plot.minutes; minute += 1 + (int) plot.minutes / 15) {
            plot.add("<text x='%.0f' y='%d'>%d min</text>", plot.x(minute), bottom + GAP / 2, minute);
        }
        return plot.svg + "</svg>\n";
    }

    private List<ToDoubleFunction<Sample>> byNode(ToLongFunction<NodeFootprint> figure) {
        return IntStream.range(0, samples.get(0).nodes().size())
                .<ToDoubleFunction<Sample>>mapToObj(
                        node -> sample -> figure.applyAsLong(sample.nodes().get(node)))
                .toList();
    }

    private void panel(String title, List<ToDoubleFunction<Sample>> lines) {
        double most = lines.stream()
                .flatMapToDouble(line -> samples.stream().mapToDouble(line))
                .reduce(1, Math::max);
        add("<text x='%d' y='%d' font-weight='bold'>%s</text>", LEFT, top - 6, title);
        add("<path d='M%d %dv%dh%d' fill='none' stroke='black'/>", LEFT, top, HEIGHT, WIDTH);
        add("<text x='%d' y='%d' text-anchor='end'>%,.0f</text>", LEFT - 6, top + 8, most);
        add("<text x='%d' y='%d' text-anchor='end'>0</text>", LEFT - 6, top + HEIGHT);
        for (int line = 0; line < lines.size(); line++) {
            add("<polyline fill='none' stroke='%s' points='", COLOURS.get(line));
            for (Sample sample : samples) {
                add(
                        "%.1f,%.1f",
                        x(sample.minute()), top + HEIGHT * (1 - lines.get(line).applyAsDouble(sample) / most));
            }
            add("'/>");
            if (lines.size() > 1) {
                add(
                        "<text x='%d' y='%d' fill='%s'>n%d</text>",
                        LEFT + WIDTH + 8, top + 14 * (line + 1), COLOURS.get(line), line + 1);
            }
        }
        top += HEIGHT + GAP;
    }

    private double x(double minute) {
        return LEFT + WIDTH * minute / minutes;
    }

    private void add(String format, Object... values) {
        svg.append(String.format(Locale.ROOT, format, values)).append('\n');
    }
}
