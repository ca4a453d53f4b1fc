package io.quorate.bench.comparison.report;

import io.quorate.bench.comparison.trial.ComparePhase;
import io.quorate.bench.comparison.trial.CompareResult;
import io.quorate.bench.comparison.trial.ComparedSystem;
import io.quorate.bench.comparison.trial.TrialResult;
import io.quorate.bench.report.Figures;
import io.quorate.bench.report.LineChart;
import io.quorate.bench.report.Markup;
import io.quorate.bench.report.Scale;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Plots the throughput of a comparison's cold phase, with its first state machine, as a standalone SVG image. */
public final class ColdStartPlot {
    private static final int MAX_POINTS = 60;
    private static final int LEFT = 64;
    private static final int LEGEND_SPACING = 120;
    /** The colours are fixed, because the page that shows the image may be light or dark. */
    private static final String STYLE = """
            text { font: 12px sans-serif; fill: #3d4a57; } .title { font-size: 14px; font-weight: bold; }
            .end { text-anchor: end; } .mid { text-anchor: middle; } .grid { stroke: #e3e7ec; } .dot { opacity: 0; }
            .line { fill: none; stroke-width: 2; stroke-linejoin: round; }
            .raft { stroke: #1668c7; } .paxos { stroke: #e07b00; } .raft-grpc { stroke: #8a4fd0; }
            .sofajraft { stroke: #5c6b7a; stroke-dasharray: 6 3; } .etcd { stroke: #1a9a6c; stroke-dasharray: 2 2; }
            """;

    private ColdStartPlot() {}

    /** A system that did not complete the phase has no line. */
    public static String svg(CompareResult result) {
        double seconds = Math.ceil(result.plan().coldMillis() / 1e3);
        int windowSeconds = (int) Math.ceil(seconds / MAX_POINTS);
        List<LineChart.Line> lines = result.trialsWith(result.stateMachines().get(0)).stream()
                .filter(trial -> trial.loads().containsKey(ComparePhase.COLD))
                .map(trial -> line(trial, windowSeconds))
                .toList();
        double highest = lines.stream()
                .flatMap(line -> line.points().stream())
                .mapToDouble(LineChart.Point::y)
                .max()
                .orElse(0);
        String title = "Writes per second from a cold start, 64 outstanding";
        String method = windowSeconds + " s means"
                + (result.rounds().size() > 1
                        ? " of the median of " + result.rounds().size() + " rounds"
                        : "");
        LineChart.Axis x = new LineChart.Axis(Scale.exact(0, seconds), "seconds", Figures::count);
        LineChart.Axis y = new LineChart.Axis(Scale.linear(0, highest), method, Figures::count);

        Markup svg = new Markup()
                .open(
                        "svg",
                        "xmlns",
                        "http://www.w3.org/2000/svg",
                        "viewBox",
                        "0 0 720 360",
                        "width",
                        720,
                        "height",
                        360);
        svg.element("title", title).element("style", STYLE);
        svg.empty("rect", "width", 720, "height", 360, "fill", "white");
        svg.element("text", title, "class", "title", "x", LEFT, "y", 24);
        int left = LEFT;
        for (LineChart.Line line : lines) {
            svg.empty("path", "class", "line " + line.style(), "d", "M" + left + " 43h24");
            svg.element("text", line.name(), "x", left + 30, "y", 47);
            left += LEGEND_SPACING;
        }
        svg.open("svg", "y", 54, "width", 720, "height", 300);
        svg.add(new LineChart(title, x, y, lines, Double.NaN).markup());
        return svg.close("svg").close("svg").toString();
    }

    private static LineChart.Line line(TrialResult trial, int windowSeconds) {
        List<Long> series = trial.loads().get(ComparePhase.COLD).series();
        List<LineChart.Point> points = new ArrayList<>();
        for (int start = 0; start < series.size(); start += windowSeconds) {
            int end = Math.min(start + windowSeconds, series.size());
            double mean = series.subList(start, end).stream().collect(Collectors.averagingLong(Long::longValue));
            points.add(new LineChart.Point(end, mean));
        }
        return new LineChart.Line(name(trial.system()), trial.system().toString(), points);
    }

    static String name(ComparedSystem system) {
        return switch (system) {
            case RAFT -> "Raft";
            case PAXOS -> "Paxos";
            case SOFAJRAFT -> "SOFAJRaft";
            case ETCD -> "etcd";
            case RAFT_GRPC -> "Raft on gRPC";
            case POSTGRESQL -> "PostgreSQL";
        };
    }
}
