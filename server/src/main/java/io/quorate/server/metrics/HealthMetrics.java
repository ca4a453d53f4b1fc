package io.quorate.server.metrics;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.quorate.failover.Failover;
import io.quorate.failover.detector.Assessment;
import io.quorate.failover.detector.Health;
import io.quorate.failover.detector.HealthCause;
import io.quorate.failover.detector.HealthReport;
import io.quorate.failover.detector.NodeAssessment;
import io.quorate.failover.detector.ReplicaAssessment;
import io.quorate.failover.detector.ShardAssessment;
import io.quorate.statemachine.store.metrics.MetricName;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/** A node's view of the cluster's health as metrics. Their number does not grow with nodes or shards. */
public final class HealthMetrics {
    private final MetricRegistry registry;
    private final Failover failover;

    public HealthMetrics(MetricRegistry registry, Failover failover) {
        this.registry = registry;
        this.failover = failover;
    }

    public void register() {
        Map<Health, AtomicLong> changes = new EnumMap<>(Health.class);
        for (Health state : Health.values()) {
            changes.put(state, new AtomicLong());
            gauge(name("nodes", "state", state), () -> nodes(each -> each.state() == state));
            gauge(name("replicas", "state", state), () -> replicas(each -> each.state() == state));
            gauge(name("node_changes_total", "state", state), changes.get(state)::get);
        }
        for (HealthCause cause : EnumSet.complementOf(EnumSet.of(HealthCause.NONE))) {
            gauge(name("node_causes", "cause", cause), () -> nodes(each -> each.cause() == cause));
            gauge(name("replica_causes", "cause", cause), () -> replicas(each -> each.cause() == cause));
        }
        gauge(
                MetricName.of("quorate_health_reaches_majority"),
                () -> failover.report().reachesMajority() ? 1L : 0L);
        gauge(
                MetricName.of("quorate_health_trusts_timers"),
                () -> failover.report().trustsTimers() ? 1L : 0L);
        gauge(MetricName.of("quorate_health_offline_shards"), this::offlineShards);
        registry.<Gauge<?>>register(
                "quorate_disk_fsync_seconds",
                () -> failover.latestFsync().map(time -> time.toNanos() / 1e9).orElse(Double.NaN));
        failover.addListener(event -> {
            if (event.shard().isEmpty()) {
                changes.get(event.now().state()).incrementAndGet();
            }
        });
    }

    /** Such a shard has no replica that could export a metric of its own. */
    private long offlineShards() {
        HealthReport report = failover.report();
        return report.shards().values().stream()
                .map(ShardAssessment::replicas)
                .filter(replicas -> !replicas.isEmpty()
                        && replicas.stream()
                                .allMatch(replica ->
                                        report.stateOf(replica.member().id()) == Health.FAILED))
                .count();
    }

    private long nodes(Predicate<Assessment> counted) {
        return failover.report().nodes().stream()
                .map(NodeAssessment::health)
                .filter(counted)
                .count();
    }

    private long replicas(Predicate<Assessment> counted) {
        long count = 0;
        for (ShardAssessment shard : failover.report().shards().values()) {
            for (ReplicaAssessment replica : shard.replicas()) {
                count += counted.test(replica.health()) ? 1 : 0;
            }
        }
        return count;
    }

    private void gauge(MetricName name, Gauge<Long> value) {
        registry.register(name.toString(), value);
    }

    private static MetricName name(String suffix, String label, Enum<?> value) {
        return MetricName.of("quorate_health_" + suffix)
                .with(label, value.name().toLowerCase(Locale.ROOT));
    }
}
