package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.prometheus.client.CounterMetricFamily;
import io.prometheus.client.GaugeMetricFamily;
import io.quorate.statemachine.node.QuorateNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QuorateMetricsTest {
    @Test
    void countersNeverDecreaseAndMetersGoWithTheirSeries(@TempDir Path directory) throws IOException {
        MeterRegistry registry = new SimpleMeterRegistry();
        MeterRegistry neverUnbound = new SimpleMeterRegistry();
        int port;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        try (QuorateServer server = QuorateServer.builder(QuorateNode.builder("n1", "127.0.0.1:" + port, directory))
                        .start();
                QuorateMetrics binder = new QuorateMetrics(server, Duration.ofDays(1))) {
            server.metrics().counter("quorate_tried_total").inc(5);
            binder.bindTo(registry);
            assertThat(registry.get("quorate_build_info").gauge().value()).isOne();
            assertThat(registry.get("quorate_tried_total").functionCounter().count())
                    .isEqualTo(5);

            binder.publish(List.of(
                    new CounterMetricFamily("quorate_tried_total", "", 2),
                    new GaugeMetricFamily("quorate_new", "", 3)));
            assertThat(registry.get("quorate_tried_total").functionCounter().count())
                    .isEqualTo(7);
            assertThat(registry.getMeters())
                    .map(meter -> meter.getId().getName())
                    .containsExactlyInAnyOrder("quorate_tried_total", "quorate_new");

            new QuorateMetrics(server, Duration.ofDays(1)).includeProcess().bindTo(neverUnbound);
            assertThat(neverUnbound.get("jvm_memory_bytes_used").gauges()).isNotEmpty();
        }
        assertThat(registry.getMeters()).isEmpty();
        await().until(() -> neverUnbound.getMeters().isEmpty());
    }
}
