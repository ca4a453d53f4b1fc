package io.quorate.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.prometheus.client.Collector.MetricFamilySamples.Sample;
import io.quorate.statemachine.store.health.ShardMetrics;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.RejectReason;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class LeanSelectionTest {
    private final ShardMetrics metrics = new ShardMetrics(new ShardId("s"));

    @Test
    void everyLeanSampleEqualsOneOfTheFullLevel() {
        metrics.registry().removeMatching((name, metric) -> name.contains(".age.")); // It changes between two readings.
        metrics.answered(40_000_000);
        metrics.rejected(RejectReason.QUEUE_FULL);

        assertThat(samples(families -> families.addLean(metrics.registry())))
                .isSubsetOf(samples(families -> families.add(metrics.registry())))
                .contains(bucket("0.025", 0), bucket("0.1", 1), bucket("+Inf", 1))
                .doesNotContain(bucket("0.05", 1));
    }

    @Test
    void anOmittedMetricIsNotRead() {
        AtomicInteger kept = new AtomicInteger();
        AtomicInteger omitted = new AtomicInteger();
        metrics.gauge("batcher.queued.records", kept::incrementAndGet);
        metrics.gauge("batcher.queued.bytes", omitted::incrementAndGet);

        samples(families -> families.addLean(metrics.registry()));

        assertThat(kept).hasValue(1);
        assertThat(omitted).hasValue(0);
    }

    private static Sample bucket(String bound, long count) {
        return new Sample("quorate_batch_answer_seconds_bucket", List.of("le", "shard"), List.of(bound, "s"), count);
    }

    private static List<Sample> samples(Consumer<RegistryFamilies> adding) {
        RegistryFamilies families = new RegistryFamilies(new ShardLabels(Map.of()));
        adding.accept(families);
        return families.all().stream()
                .flatMap(family -> family.samples.stream())
                .toList();
    }
}
