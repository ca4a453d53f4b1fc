package io.quorate.server.metrics;

import com.codahale.metrics.MetricRegistry;
import io.prometheus.client.Collector;
import io.prometheus.client.Collector.MetricFamilySamples;
import io.prometheus.client.GaugeMetricFamily;
import io.prometheus.client.exporter.common.TextFormat;
import io.prometheus.client.hotspot.BufferPoolsExports;
import io.prometheus.client.hotspot.ClassLoadingExports;
import io.prometheus.client.hotspot.GarbageCollectorExports;
import io.prometheus.client.hotspot.MemoryPoolsExports;
import io.prometheus.client.hotspot.StandardExports;
import io.prometheus.client.hotspot.ThreadExports;
import io.quorate.server.health.HealthCheck;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import io.quorate.statemachine.raft.metrics.RatisMetricsBridge;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.metrics.MetricName;
import java.io.IOException;
import java.io.Writer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftGroupId;

/**
 * What a node measures, in Prometheus' text format: its own registry, the state of its shards, its process, and what Ratis
 * measures of this peer (other peers of the same process are left out), as far as its {@link MetricsLevel} includes them. Thread-safe.
 */
public final class MetricsPage {
    /** What Prometheus' own library measures of a process, under the names that dashboards know. */
    private static final List<Collector> JVM = List.of(
            new StandardExports(),
            new MemoryPoolsExports(),
            new BufferPoolsExports(),
            new GarbageCollectorExports(),
            new ThreadExports(),
            new ClassLoadingExports());

    private final MetricRegistry own;
    private final HealthCheck health;
    private final ShardCollector shards;
    private final MetricsLevel level;
    private final Supplier<Optional<List<ClusterFinding>>> findings;
    private final Optional<UsageMetrics> usage;
    private final RequestSums requests = new RequestSums();

    public MetricsPage(
            MetricRegistry own,
            HealthCheck health,
            MetricsLevel level,
            Supplier<Optional<List<ClusterFinding>>> findings,
            Optional<UsageMetrics> usage) {
        this.usage = usage;
        this.findings = findings;
        this.level = Objects.requireNonNull(level, "level");
        this.own = Objects.requireNonNull(own, "own");
        this.health = Objects.requireNonNull(health, "health");
        this.shards = new ShardCollector(health::look);
    }

    /** @param accept the request's header: the plain text format or OpenMetrics */
    public static String contentType(String accept) {
        return TextFormat.chooseContentType(accept);
    }

    /** Writes the page in the format that {@link #contentType} chose. */
    public void write(Writer out, String contentType) throws IOException {
        TextFormat.writeFormat(contentType, out, Collections.enumeration(collect()));
    }

    /** Returns the samples whose names begin with {@code quorate_}. */
    public List<MetricFamilySamples.Sample> ownSamples() {
        return collect().stream()
                .flatMap(family -> family.samples.stream())
                .filter(sample -> sample.name.startsWith("quorate_"))
                .toList();
    }

    /** Returns the samples whose names are wanted, in their families. */
    public List<MetricFamilySamples> families(Predicate<String> wanted) {
        return collect().stream()
                .map(family -> family.filter(wanted::test))
                .filter(Objects::nonNull)
                .toList();
    }

    /** Returns the same page with another source of findings. */
    public MetricsPage withFindings(Supplier<Optional<List<ClusterFinding>>> source) {
        return new MetricsPage(own, health, level, source, usage);
    }

    private List<MetricFamilySamples> collect() {
        List<MetricFamilySamples> all = new ArrayList<>(shards.collect());
        all.add(ShardCollector.engines(health.shards()));
        all.addAll(TableMetrics.collect(health.shards()));
        usage.ifPresent(node -> all.addAll(node.collect(health.shards(), level)));
        all.addAll((level == MetricsLevel.LEAN ? lean() : full()).all());
        if (level == MetricsLevel.LEAN) {
            all.addAll(requests.collect(
                    health.shards().stream().map(ManagedShard::metrics).toList()));
        }
        findings.get().map(MetricsPage::count).ifPresent(all::add);
        JVM.forEach(collector -> all.addAll(collector.collect()));
        return all;
    }

    /** Does not visit the registry of Ratis, which holds most of a node's metrics. */
    private RegistryFamilies lean() {
        RegistryFamilies families = new RegistryFamilies(new ShardLabels(Map.of()));
        families.add(own);
        health.shards().forEach(shard -> families.addLean(shard.metrics()));
        return families;
    }

    private RegistryFamilies full() {
        RegistryFamilies families = new RegistryFamilies(new ShardLabels(shardsByGroup()));
        families.add(own);
        health.shards().forEach(shard -> families.add(shard.metrics()));
        if (health.peer().isPresent() && RatisMetricsBridge.active().isPresent()) {
            String self = health.peer().get().toString();
            families.add(
                    RatisMetricsBridge.active().get().metrics(),
                    (name, metric) ->
                            self.equals(MetricName.parse(name).labels().get("peer")));
        }
        return families;
    }

    private Map<String, String> shardsByGroup() {
        Map<String, String> names = new TreeMap<>();
        for (ManagedShard shard : health.shards()) {
            names.put(
                    RaftGroupId.valueOf(shard.descriptor().groupId()).toString(),
                    shard.descriptor().shard().value());
        }
        return names;
    }

    private static MetricFamilySamples count(List<ClusterFinding> found) {
        GaugeMetricFamily family = new GaugeMetricFamily(
                "quorate_findings", "The cluster's findings, as in 'quorate status'.", List.of("code", "severity"));
        Map<List<String>, Integer> counts = new LinkedHashMap<>();
        Code.known().forEach(code -> counts.put(List.of(code.toString(), code.severity.toString()), 0));
        found.forEach(finding ->
                counts.merge(List.of(finding.name(), finding.severity().toString()), 1, Integer::sum));
        counts.forEach(family::addMetric);
        return family;
    }
}
