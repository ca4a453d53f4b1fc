package io.quorate.server.metrics;

import com.codahale.metrics.Histogram;
import com.codahale.metrics.Metric;
import com.codahale.metrics.Sampling;
import com.codahale.metrics.Timer;
import io.prometheus.client.Collector.MetricFamilySamples;
import io.prometheus.client.GaugeMetricFamily;
import io.quorate.statemachine.cluster.status.BuildInfo;
import io.quorate.statemachine.cluster.status.NodeUsage;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.node.ops.NodeModule;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.metrics.MetricName;
import io.quorate.statemachine.store.metrics.RecentSnapshot;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.CpuShortage;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.log.VersionSupport;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports a node's version, data size and writes, as metrics and in its status. The disk is measured on demand and on a thread of its
 * own, so a slow disk yields the previous size instead of delaying the answer. Thread-safe.
 */
public final class UsageMetrics implements NodeModule {
    private static final Logger log = LoggerFactory.getLogger(UsageMetrics.class);
    private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(5);
    /** A large directory is measured less often, so that measuring takes about a fiftieth of the time. */
    private static final int PAUSE_FACTOR = 50;

    private static final long WAIT_MILLIS = 50;

    private final Path dataDirectory;
    private final Function<String, Optional<String>> httpOrigin;
    private volatile CpuShortage cpu = new CpuShortage();
    private final StoreMetrics stores = new StoreMetrics();
    private final ThreadFactory measurers;
    private final String version = readVersion();
    private final long startNanos = System.nanoTime();
    private final AtomicBoolean measuring = new AtomicBoolean();
    private volatile long dueNanos = startNanos;
    private volatile Optional<DataSize> size = Optional.empty();

    /** @param httpOrigin gives the origin of the HTTP port from the address at which other nodes reach this one */
    public UsageMetrics(Path dataDirectory, ThreadOwner threads, Function<String, Optional<String>> httpOrigin) {
        this.httpOrigin = httpOrigin;
        this.measurers = threads.tasks("data-size", Stop.FINISH);
        this.dataDirectory = dataDirectory;
    }

    /** Maven writes this file into the jar. Classes outside a jar have no version. */
    private static String readVersion() {
        Properties build = new Properties();
        try (InputStream in =
                UsageMetrics.class.getResourceAsStream("/META-INF/maven/io.quorate/quorate-server/pom.properties")) {
            if (in != null) {
                build.load(in);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read Quorate's version from its jar", e);
        }
        return build.getProperty("version", "unknown");
    }

    @Override
    public void start(ModuleContext node) {
        stores.watch(node.settings().stores());
        cpu = node.shards().executors().threads().cpu();
        Optional<String> origin = httpOrigin.apply(node.address());
        node.addUsageToStatus(() -> new NodeUsage(
                version, size().map(DataSize::disk), writes(node.shards().all()), origin));
    }

    @Override
    public void stop() {}

    List<MetricFamilySamples> collect(Collection<ManagedShard> shards, MetricsLevel level) {
        GaugeMetricFamily build = new GaugeMetricFamily(
                "quorate_build_info",
                "Always 1; the labels name the release, the commit, the Maven version and the newest feature level.",
                List.of("commit", "feature_level", "release", "version"));
        String featureLevel = String.valueOf(VersionSupport.FEATURE_LEVELS.newest());
        build.addMetric(List.of(BuildInfo.CURRENT.commit(), featureLevel, BuildInfo.CURRENT.release(), version), 1);
        GaugeMetricFamily total = new GaugeMetricFamily("quorate_data_bytes", "Size of the data directory.", List.of());
        GaugeMetricFamily each =
                new GaugeMetricFamily("quorate_shard_data_bytes", "Size of the replica's own files.", List.of("shard"));
        size().ifPresent(measured -> {
            total.addMetric(List.of(), measured.disk().dataBytes());
            for (ManagedShard shard : shards) {
                Optional.ofNullable(measured.byGroup()
                                .get(shard.descriptor().groupId().toString()))
                        .ifPresent(bytes -> each.addMetric(
                                List.of(shard.descriptor().shard().value()), bytes));
            }
        });
        List<MetricFamilySamples> all = new ArrayList<>(stores.collect(shards));
        all.add(new GaugeMetricFamily(
                "quorate_node_cpu_wait_seconds",
                "How long the node's threads have recently waited for a processor.",
                cpu.delayMillis() / 1e3));
        all.addAll(level == MetricsLevel.LEAN ? List.of(build, total) : List.of(build, total, each));
        return all;
    }

    private Optional<DataSize> size() {
        if (System.nanoTime() - dueNanos >= 0 && measuring.compareAndSet(false, true)) {
            Thread worker = measurers.newThread(this::measure);
            worker.start();
            try {
                worker.join(WAIT_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        return size;
    }

    private void measure() {
        long began = System.nanoTime();
        try {
            size = Optional.of(DataSize.measure(dataDirectory));
        } catch (IOException e) {
            size = Optional.empty();
            log.debug("the size of {} is unknown", dataDirectory, e);
        } finally {
            long now = System.nanoTime();
            dueNanos = now + Math.max(KEPT_NANOS, Math.min(PAUSE_FACTOR * (now - began), LONGEST_PAUSE_NANOS));
            measuring.set(false);
        }
    }

    private NodeUsage.Writes writes(Collection<ManagedShard> shards) {
        long entries = 0;
        long batches = 0;
        long nanos = 0;
        for (ManagedShard shard : shards) {
            if (!shard.descriptor().shard().equals(ShardId.METADATA)
                    && metric(shard, "quorate.batch.records") instanceof Histogram records
                    && metric(shard, "quorate.batch.answer") instanceof Timer answers) {
                entries += sum(records);
                batches += answers.getCount();
                nanos += sum(answers);
            }
        }
        return new NodeUsage.Writes(
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos),
                entries,
                batches,
                TimeUnit.NANOSECONDS.toMicros(nanos));
    }

    static Metric metric(ManagedShard shard, String name) {
        return shard.metrics()
                .getMetrics()
                .get(MetricName.of(name)
                        .with("shard", shard.descriptor().shard().value())
                        .toString());
    }

    static long sum(Sampling values) {
        return ((RecentSnapshot) values.getSnapshot()).sum();
    }
}
