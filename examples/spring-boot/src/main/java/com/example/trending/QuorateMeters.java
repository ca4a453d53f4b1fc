package com.example.trending;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.MultiGauge.Row;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.quorate.server.QuorateServer;
import io.quorate.server.QuorateServer.Sample;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Copies Quorate's metrics to Micrometer. Series come and go with the node's shards. */
@Component
final class QuorateMeters {

    private final QuorateServer quorate;
    private final MeterRegistry registry;
    private final Map<String, MultiGauge> gauges = new HashMap<>();

    QuorateMeters(QuorateServer quorate, MeterRegistry registry) {
        this.quorate = quorate;
        this.registry = registry;
    }

    @Scheduled(fixedDelayString = "${quorate.metrics-period:10s}")
    void refresh() {
        Map<String, List<Sample>> samples = quorate.samples();
        for (String name : samples.keySet()) {
            gauges.putIfAbsent(name, MultiGauge.builder(name).register(registry));
        }
        gauges.forEach((name, gauge) -> gauge.register(rows(samples.getOrDefault(name, List.of())), true));
    }

    private static List<Row<?>> rows(List<Sample> samples) {
        return samples.stream().<Row<?>>map(QuorateMeters::row).toList();
    }

    private static Row<?> row(Sample sample) {
        var tags = sample.labels().entrySet().stream().map(label -> Tag.of(label.getKey(), label.getValue()));
        return Row.of(Tags.of(tags.toList()), sample.value());
    }
}
