package io.quorate.server.metrics;

import io.prometheus.client.Collector.MetricFamilySamples;
import io.prometheus.client.GaugeMetricFamily;
import io.quorate.statemachine.app.Inspectable.Backlog;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.wal.log.Ordering;
import java.util.Collection;
import java.util.List;

/** The backlogs, messages and blocked indexes of the shards of tables that a node leads. */
final class TableMetrics {
    private TableMetrics() {}

    static List<MetricFamilySamples> collect(Collection<ManagedShard> shards) {
        List<String> labels = List.of("outbox", "shard");
        GaugeMetricFamily pending = new GaugeMetricFamily(
                "quorate_outbox_pending_events", "Events that no consumer has acknowledged.", labels);
        GaugeMetricFamily age = new GaugeMetricFamily(
                "quorate_outbox_age_seconds", "A lower bound of the age of the oldest pending event.", labels);
        GaugeMetricFamily setAside =
                new GaugeMetricFamily("quorate_outbox_set_aside_events", "Events that wait for an operator.", labels);
        GaugeMetricFamily full = new GaugeMetricFamily(
                "quorate_outbox_full_ratio", "The part of its limit that an outbox has used.", labels);
        GaugeMetricFamily blocked = new GaugeMetricFamily(
                "quorate_indexes_blocked", "Unique indexes that duplicates keep unready.", List.of("shard"));
        List<String> ofShard = List.of("shard");
        GaugeMetricFamily undelivered = new GaugeMetricFamily(
                "quorate_messages_pending", "Messages that the shard has yet to deliver.", ofShard);
        GaugeMetricFamily messageAge = new GaugeMetricFamily(
                "quorate_messages_age_seconds", "The age of the oldest pending message.", ofShard);
        GaugeMetricFamily refused =
                new GaugeMetricFamily("quorate_messages_refused", "Refused messages that the shard keeps.", ofShard);
        long nowMillis = System.currentTimeMillis();
        shards.stream()
                .filter(shard -> shard.ordering() == Ordering.TOTAL)
                .forEach(shard -> shard.hostedApplication().inspection().ifPresent(report -> {
                    String name = shard.descriptor().shard().value();
                    blocked.addMetric(List.of(name), report.blockedIndexes().size());
                    undelivered.addMetric(List.of(name), report.messages().pending());
                    messageAge.addMetric(List.of(name), report.messages().ageSeconds(nowMillis));
                    refused.addMetric(List.of(name), report.messages().refused());
                    for (Backlog backlog : report.backlogs()) {
                        pending.addMetric(List.of(backlog.outbox(), name), backlog.events());
                        setAside.addMetric(List.of(backlog.outbox(), name), backlog.setAside());
                        full.addMetric(List.of(backlog.outbox(), name), backlog.fullPercent() / 100.0);
                        age.addMetric(
                                List.of(backlog.outbox(), name),
                                backlog.ageSeconds(nowMillis).orElse(0L));
                    }
                }));
        return List.of(pending, age, setAside, full, blocked, undelivered, messageAge, refused);
    }
}
