package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.core.instrument.distribution.CountAtBucket;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.prometheus.client.Collector;
import io.prometheus.client.Collector.MetricFamilySamples;
import io.prometheus.client.Collector.MetricFamilySamples.Sample;
import io.prometheus.client.GaugeMetricFamily;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RegistryShareTest {
    @Test
    void aRegistryThatReservesSuffixesGetsTimersAndTheOthersKeepTheirGauges() {
        MeterRegistry prometheus = new SimpleMeterRegistry();
        prometheus.config().namingConvention((name, type, unit) -> name.replaceAll("_(bucket|info)$", ""));
        MeterRegistry plain = new SimpleMeterRegistry();
        RegistryShare share =
                RegistryShare.open(new CompositeMeterRegistry().add(prometheus).add(plain), this, "n1");

        share.publish(page(2, 3, 3, 0.06));
        share.publish(page(2, 4, 5, 7.1));
        share.publish(page(1, 1, 1, 0.0004)); // The replica was reopened.

        assertThat(prometheus.getMeters())
                .map(meter -> meter.getId().getName())
                .contains("quorate_apply_seconds", "quorate_build.info")
                .doesNotContain("quorate_apply_seconds_bucket", "quorate_apply_seconds_count", "quorate_build_info");
        Timer timer = prometheus.get("quorate_apply_seconds").timer();
        assertThat(timer.count()).isEqualTo(6);
        assertThat(timer.totalTime(TimeUnit.SECONDS)).isCloseTo(7.1004, within(1e-6));
        assertThat(timer.takeSnapshot().histogramCounts())
                .containsExactly(new CountAtBucket(1e6, 3), new CountAtBucket(1e8, 5));
        assertThat(plain.get("quorate_apply_seconds_bucket").gauges()).hasSize(3);
        assertThat(plain.get("quorate_build_info").gauge().value()).isOne();

        share.close();
        assertThat(prometheus.find("quorate_apply_seconds").meters()).isEmpty();
        assertThat(plain.find("quorate_apply_seconds_bucket").meters()).isEmpty();
    }

    @Test
    void serversAreToldApartWhileTheyShareARegistry() {
        MeterRegistry registry = new SimpleMeterRegistry();
        RegistryShare first = RegistryShare.open(registry, "first server", "n1");
        first.publish(List.of(new GaugeMetricFamily("quorate_node_shards", "", 1)));
        RegistryShare second = RegistryShare.open(registry, "second server", "n1");
        second.publish(List.of(new GaugeMetricFamily("quorate_node_shards", "", 2)));
        assertThat(shown(registry)).containsExactlyInAnyOrder("n1=1.0", "n1#2=2.0");

        first.close();
        assertThat(shown(registry)).containsExactly("null=2.0");
        second.close();
        assertThat(registry.getMeters()).isEmpty();
    }

    private static List<String> shown(MeterRegistry registry) {
        return registry.get("quorate_node_shards").gauges().stream()
                .map(gauge -> gauge.getId().getTag(RegistryShare.NODE_TAG) + "=" + gauge.value())
                .toList();
    }

    private static List<MetricFamilySamples> page(int fast, int medium, int all, double sum) {
        String name = "quorate_apply_seconds";
        List<Sample> samples = List.of(
                new Sample(name + "_bucket", List.of("le"), List.of("0.001"), fast),
                new Sample(name + "_bucket", List.of("le"), List.of("0.1"), medium),
                new Sample(name + "_bucket", List.of("le"), List.of("+Inf"), all),
                new Sample(name + "_count", List.of(), List.of(), all),
                new Sample(name + "_sum", List.of(), List.of(), sum));
        return List.of(
                new MetricFamilySamples(name, Collector.Type.HISTOGRAM, "", samples),
                new GaugeMetricFamily("quorate_build_info", "", 1));
    }
}
