package io.quorate.bench.comparison.report;

import io.quorate.bench.comparison.report.HeadlineReport.Figure;
import io.quorate.bench.comparison.report.HeadlineReport.Value;
import io.quorate.bench.comparison.trial.ComparedSystem;
import io.quorate.bench.report.Markup;
import io.quorate.bench.report.Scale;
import java.util.List;

/** Plots each headline figure as bars from zero, with a line over the range of its rounds, in a standalone SVG image. */
public final class HeadlinePlot {
    private static final int LEAST_PANEL_WIDTH = 440;
    private static final int TITLE_CHARACTER_WIDTH = 7;
    private static final int BAR_LEFT = 96;
    private static final int BAR_WIDTH = 170;
    private static final int ROW = 20;
    /** The colours are fixed, because the page that shows the image may be light or dark. */
    private static final String STYLE = """
            text { font-family: sans-serif; font-size: 12px; fill: #3d4a57; } .title { font-weight: bold; } .range { stroke: #1c242c; }
            .raft { fill: #4a90e2; } .paxos { fill: #f09a30; } .raft-grpc { fill: #a678de; } .sofajraft { fill: #9aa7b4; } .etcd { fill: #4dbb92; }
            .postgresql { fill: #c9705f; }
            """;

    private HeadlinePlot() {}

    public static String svg(HeadlineReport report) {
        List<Figure> figures = report.figures();
        int panelHeight = (report.systems().size() + 2) * ROW;
        int panelWidth = figures.stream()
                .mapToInt(figure -> title(figure).length() * TITLE_CHARACTER_WIDTH)
                .reduce(LEAST_PANEL_WIDTH, Math::max);
        int width = 2 * panelWidth;
        int height = (figures.size() + 1) / 2 * panelHeight + 2 * ROW;
        Markup svg = new Markup()
                .open(
                        "svg",
                        "xmlns",
                        "http://www.w3.org/2000/svg",
                        "viewBox",
                        "0 0 " + width + " " + height,
                        "width",
                        width);
        svg.element("title", report.setup()).element("style", STYLE);
        svg.empty("rect", "width", width, "height", height, "fill", "white");
        for (int i = 0; i < figures.size(); i++) {
            svg.open("g", "transform", "translate(" + i % 2 * panelWidth + " " + i / 2 * panelHeight + ")");
            svg.add(panel(figures.get(i))).close("g");
        }
        svg.element(
                "text",
                "Bars begin at zero. Lines and brackets give the range of the rounds.",
                "x",
                12,
                "y",
                height - 12);
        return svg.close("svg").toString();
    }

    private static String title(Figure figure) {
        return figure.name() + (figure.rate() ? " (more is better)" : " (less is better)");
    }

    private static Markup panel(Figure figure) {
        Markup panel = new Markup().element("text", title(figure), "class", "title", "x", 12, "y", 26);
        Scale scale = Scale.exact(
                0,
                figure.values().values().stream().mapToDouble(Value::max).max().orElse(0));
        int middle = 2 * ROW + 4;
        for (ComparedSystem system : figure.values().keySet()) {
            Value value = figure.values().get(system);
            double length = scale.at(value.value()) * BAR_WIDTH;
            double from = BAR_LEFT + scale.at(value.min()) * BAR_WIDTH;
            double to = BAR_LEFT + scale.at(value.max()) * BAR_WIDTH;
            panel.element("text", ColdStartPlot.name(system), "x", 12, "y", middle + 4);
            panel.empty("rect", "class", system, "x", BAR_LEFT, "y", middle - 7, "width", length, "height", 14);
            panel.empty("line", "class", "range", "x1", from, "x2", to, "y1", middle, "y2", middle);
            panel.element("text", figure.text(system), "x", BAR_LEFT + BAR_WIDTH + 8, "y", middle + 4);
            middle += ROW;
        }
        return panel;
    }
}
