package io.quorate.server.metrics;

import com.codahale.metrics.MetricRegistry;
import io.prometheus.client.Collector.MetricFamilySamples;
import io.prometheus.client.Collector.MetricFamilySamples.Sample;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Adds up the metrics of each request over a node's replicas, so that their number at {@link MetricsLevel#LEAN} does not grow with the shards.
 * It adds what each replica has counted since the last reading. A sum therefore does not fall when a replica closes, which Prometheus would
 * take for a restart of the counter. Thread-safe.
 */
final class RequestSums {
    private record Series(String name, List<String> labels, List<String> values) {
        static Series withoutShard(Sample sample) {
            List<String> labels = new ArrayList<>(sample.labelNames);
            List<String> values = new ArrayList<>(sample.labelValues);
            values.remove(labels.indexOf("shard"));
            labels.remove("shard");
            return new Series(sample.name, labels, values);
        }
    }

    /** @param description has no samples */
    private record Family(MetricFamilySamples description, Map<Series, Double> sums) {}

    private final Map<String, Family> families = new TreeMap<>();
    private Map<MetricRegistry, Map<Series, Double>> lastRead = new IdentityHashMap<>();

    /** @param replicas the registries of the replicas that are open now */
    synchronized List<MetricFamilySamples> collect(List<MetricRegistry> replicas) {
        Map<MetricRegistry, Map<Series, Double>> read = new IdentityHashMap<>();
        replicas.forEach(replica -> read.put(replica, add(replica, lastRead.getOrDefault(replica, Map.of()))));
        lastRead = read;
        return families.values().stream()
                .map(family -> withSamples(
                        family.description(),
                        family.sums().entrySet().stream()
                                .map(sum -> new Sample(
                                        sum.getKey().name(),
                                        sum.getKey().labels(),
                                        sum.getKey().values(),
                                        sum.getValue()))
                                .toList()))
                .toList();
    }

    private Map<Series, Double> add(MetricRegistry replica, Map<Series, Double> before) {
        RegistryFamilies requests = new RegistryFamilies(new ShardLabels(Map.of()));
        requests.addLeanRequests(replica);
        Map<Series, Double> now = new HashMap<>();
        for (MetricFamilySamples each : requests.all()) {
            Family family = families.computeIfAbsent(
                    each.name, _ -> new Family(withSamples(each, List.of()), new LinkedHashMap<>()));
            for (Sample sample : each.samples) {
                Series series = Series.withoutShard(sample);
                now.put(series, sample.value);
                family.sums().merge(series, sample.value - before.getOrDefault(series, 0.0), Double::sum);
            }
        }
        return now;
    }

    private static MetricFamilySamples withSamples(MetricFamilySamples family, List<Sample> samples) {
        return new MetricFamilySamples(family.name, family.type, family.help, samples);
    }
}
