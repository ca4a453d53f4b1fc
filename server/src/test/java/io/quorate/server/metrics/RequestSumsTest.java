package io.quorate.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.MetricRegistry;
import io.prometheus.client.Collector.MetricFamilySamples.Sample;
import io.quorate.statemachine.app.RequestObserver.Source;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.store.health.RequestMetrics;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RequestSumsTest {
    private final RequestSums sums = new RequestSums();

    private static MetricRegistry replica(String shard, int calls) {
        MetricRegistry registry = new MetricRegistry();
        RequestMetrics metrics = RequestMetrics.of(new KvApplication(), new ShardId(shard), registry, () -> true);
        for (int i = 0; i < calls; i++) {
            metrics.handled("Pay", Source.COMMAND, 1000, Optional.empty());
            metrics.finished("Pay", Source.COMMAND, 2_000_000);
        }
        return registry;
    }

    private List<Sample> scrape(MetricRegistry... replicas) {
        return sums.collect(List.of(replicas)).stream()
                .flatMap(family -> family.samples.stream())
                .toList();
    }

    private static Sample ofPay(String name, long value) {
        return new Sample(name, List.of("kind", "request"), List.of("command", "Pay"), value);
    }

    @Test
    void aRequestHasItsSeriesOnceForTheNodeAndNoneForEachReplica() {
        RegistryFamilies ofReplica = new RegistryFamilies(new ShardLabels(Map.of()));
        ofReplica.addLean(replica("a", 1));

        assertThat(ofReplica.all()).isEmpty();
        assertThat(scrape(replica("a", 1), replica("b", 2), replica("c", 4)))
                .hasSize(14)
                .contains(ofPay("quorate_request_calls_total", 7), ofPay("quorate_request_latency_seconds_count", 7));
    }

    @Test
    void aSumNeitherFallsWhenAReplicaClosesNorCountsACallTwice() {
        MetricRegistry staying = replica("a", 1);
        scrape(staying, replica("b", 2));

        assertThat(scrape(staying)).contains(ofPay("quorate_request_calls_total", 3));
        assertThat(scrape(staying, replica("b", 1))).contains(ofPay("quorate_request_calls_total", 4));
    }
}
