package io.quorate.tests.simulation.swim;

import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/** Draws the figures as three panels of an SVG image, over a logarithmic axis of cluster sizes. */
final class CurvePlot {
    private static final int PANEL = 300;
    private static final int LEFT = 40;
    private static final int WIDTH = 235;
    private static final int TOP = 50;
    private static final int HEIGHT = 160;
    private static final String MAIN = "#1f5fa8";
    private static final String SECOND = "#c2571a";

    private final List<SwimFigures> rows;
    private final StringBuilder svg = new StringBuilder();
    private int panel = -1;
    private double max;

    private CurvePlot(List<SwimFigures> rows) {
        this.rows = rows;
    }

    static String of(List<SwimFigures> rows) {
        CurvePlot plot = new CurvePlot(rows);
        plot.add(
                "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 900 255' font-family='sans-serif' font-size='11'>");
        plot.add(
                "<title>Simulated membership figures by cluster size</title><rect width='900' height='255' fill='white'/>");
        plot.panel("Crash to first suspicion, in periods", 8);
        plot.line("99th percentile", MAIN, 0, SwimFigures::suspicionP99);
        plot.line("mean", SECOND, 1, SwimFigures::suspicionMean);
        plot.panel("Until all members know, in periods", 24);
        plot.line("death, median", MAIN, 0, SwimFigures::death);
        plot.line("spread of a suspicion, worst", SECOND, 1, SwimFigures::dissemination);
        plot.panel("Messages per member and period", 4);
        plot.line("at 1 % loss", MAIN, 0, SwimFigures::messages);
        return plot.svg + "</svg>\n";
    }

    private void panel(String title, int highest) {
        panel++;
        max = highest;
        add("<text x='%.0f' y='18' font-size='13' font-weight='bold'>%s</text>", x(0), title);
        for (int value = 0; value <= highest; value += highest / 4) {
            add("<path d='M%.0f %.0fh%d' stroke='#ddd'/>", x(0), y(value), WIDTH);
            add("<text x='%.0f' y='%.0f' text-anchor='end'>%d</text>", x(0) - 8, y(value) + 4, value);
        }
        for (int i = 0; i < rows.size(); i++) {
            add(
                    "<text x='%.0f' y='%.0f' text-anchor='middle'>%d</text>",
                    x(i), y(0) + 17, rows.get(i).members());
        }
        add("<text x='%.0f' y='%.0f' text-anchor='middle'>members</text>", x(0) + WIDTH / 2.0, y(0) + 34);
    }

    private void line(String label, String colour, int position, ToDoubleFunction<SwimFigures> value) {
        StringBuilder points = new StringBuilder();
        for (int i = 0; i < rows.size(); i++) {
            double y = y(value.applyAsDouble(rows.get(i)));
            points.append(String.format(Locale.ROOT, "%.0f,%.0f ", x(i), y));
            add("<circle cx='%.0f' cy='%.0f' r='3' fill='%s'/>", x(i), y, colour);
        }
        add("<polyline points='%s' fill='none' stroke='%s' stroke-width='2'/>", points, colour);
        add("<text x='%.0f' y='37' fill='%s'>%s</text>", x(0) + 95 * position, colour, label);
    }

    private double x(int row) {
        double first = rows.get(0).members();
        double share = Math.log(rows.get(row).members() / first)
                / Math.log(rows.get(rows.size() - 1).members() / first);
        return panel * PANEL + LEFT + share * WIDTH;
    }

    private double y(double value) {
        return TOP + HEIGHT * (1 - value / max);
    }

    private void add(String format, Object... values) {
        svg.append(String.format(Locale.ROOT, format, values)).append('\n');
    }
}
