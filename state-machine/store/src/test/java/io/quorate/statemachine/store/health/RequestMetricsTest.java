package io.quorate.statemachine.store.health;

import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.MetricRegistry;
import io.quorate.statemachine.app.RequestObserver.Source;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.store.hosted.RequestTotals;
import io.quorate.topology.ShardId;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RequestMetricsTest {
    private final MetricRegistry registry = new MetricRegistry();
    private boolean leads = true;
    private final RequestMetrics metrics =
            RequestMetrics.of(new KvApplication(), new ShardId("s"), registry, () -> leads);

    @Test
    void computedCodesGetABoundedNumberOfLabels() {
        for (int i = 0; i < 1000; i++) {
            metrics.handled("Pay", Source.COMMAND, 1, Optional.of("code-" + i));
        }
        metrics.handled("Pay", Source.COMMAND, 1, Optional.of("code-0"));

        assertThat(metrics.totals().get(0).refusals())
                .hasSize(17)
                .containsEntry("code-0", 2L)
                .containsEntry("other", 984L);
        assertThat(registry.getNames()).hasSize(20);
    }

    @Test
    void aFollowerCountsOnlyQueries() {
        leads = false;
        for (Source source : Source.values()) {
            metrics.handled("Any", source, 1, Optional.empty());
            metrics.finished("Any", source, 1);
        }

        assertThat(metrics.totals()).extracting(RequestTotals::kind).containsExactly("query");
    }

    @Test
    void aPercentileIsTheBoundOfItsBucketOverAllReplicas() {
        for (int i = 0; i < 98; i++) {
            metrics.finished("Pay", Source.COMMAND, 800_000);
        }
        RequestTotals fast = metrics.totals().get(0);
        for (int i = 0; i < 4; i++) {
            metrics.finished("Pay", Source.COMMAND, 40_000_000);
        }

        assertThat(fast.latencySeconds(0.99)).contains(0.001);
        assertThat(fast.plus(metrics.totals().get(0)).latencySeconds(0.99)).contains(0.05);
    }
}
