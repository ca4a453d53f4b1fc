package io.quorate.bench.failover;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.bench.measure.BenchResult;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The same failover benchmark with several consensus engines.
 *
 * @param engines at least one report, by engine, in the order of measurement
 */
public record FailoverComparison(Map<String, FailoverReport> engines) implements BenchResult {
    public FailoverComparison {
        engines = Collections.unmodifiableMap(new LinkedHashMap<>(engines));
    }

    /** Returns each further engine's median gap over that of the first engine. */
    @JsonProperty
    public Map<String, Double> p50Ratios() {
        double reference = engines.get(first()).p50Millis();
        Map<String, Double> ratios = new LinkedHashMap<>();
        engines.forEach((engine, report) -> ratios.put(engine, report.p50Millis() / reference));
        ratios.remove(first());
        return ratios;
    }

    @Override
    public String text() {
        List<String> lines = new ArrayList<>();
        engines.forEach((engine, report) -> lines.add(engine + ": " + report.text()));
        p50Ratios()
                .forEach((engine, ratio) -> lines.add(
                        String.format(Locale.ROOT, "%s has %.2f times the median gap of %s", engine, ratio, first())));
        return String.join(System.lineSeparator(), lines);
    }

    private String first() {
        return engines.keySet().iterator().next();
    }
}
