package io.quorate.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.MetricRegistry;
import java.lang.ref.Reference;
import org.junit.jupiter.api.Test;

class HeapMetricsTest {
    @Test
    void theRatioCountsWhatSurvivesACollection() {
        MetricRegistry registry = new MetricRegistry();
        HeapMetrics.register(registry);
        byte[] held = new byte[16 << 20];
        System.gc();
        assertThat((Double)
                        registry.getGauges().get("quorate_heap_retained_ratio").getValue())
                .isBetween((double) held.length / Runtime.getRuntime().maxMemory(), 1.0);
        Reference.reachabilityFence(held);
    }
}
