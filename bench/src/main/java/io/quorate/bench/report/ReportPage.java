package io.quorate.bench.report;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.IntFunction;

/** The frame, tables and figures of every benchmark's self-contained HTML page. */
public abstract class ReportPage {
    private static final String STYLE = "report.css";

    protected final Markup page = new Markup();

    /** Writes the page's content. */
    protected abstract void write();

    protected final String render(String title) {
        page.open("html", "lang", "en", "xmlns", "http://www.w3.org/1999/xhtml");
        page.open("head").empty("meta", "charset", "utf-8");
        page.empty("meta", "name", "viewport", "content", "width=device-width, initial-scale=1");
        page.empty("meta", "name", "color-scheme", "content", "light dark");
        page.element("title", title);
        page.element("style", style()).close("head");
        page.open("body").open("main");
        write();
        return "<!DOCTYPE html>\n" + page.close("main").close("body").close("html");
    }

    /** @param colours gives the style of each line of the legend, by its index */
    protected final void figure(String title, List<String> legend, IntFunction<String> colours, Markup chart) {
        page.open("figure").element("figcaption", title);
        if (!legend.isEmpty()) {
            page.open("p", "class", "legend");
            for (int i = 0; i < legend.size(); i++) {
                page.open("span", "class", colours.apply(i)).open("i").close("i");
                page.text(legend.get(i)).close("span");
            }
            page.close("p");
        }
        page.add(chart).close("figure");
    }

    /** The first row holds the headings. */
    protected final void table(List<List<String>> rows) {
        page.open("div", "class", "scroll", "style", "margin-top: 16px").open("table");
        for (int row = 0; row < rows.size(); row++) {
            page.open("tr");
            for (String cell : rows.get(row)) {
                page.element(row == 0 ? "th" : "td", cell);
            }
            page.close("tr");
        }
        page.close("table").close("div");
    }

    private static String style() {
        try (InputStream in = ReportPage.class.getResourceAsStream(STYLE)) {
            if (in == null) {
                throw new IllegalStateException("resource " + STYLE + " is missing beside " + ReportPage.class);
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read resource " + STYLE, e);
        }
    }
}
