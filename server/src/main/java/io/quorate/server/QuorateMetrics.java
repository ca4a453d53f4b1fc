package io.quorate.server;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.prometheus.client.Collector.MetricFamilySamples;
import io.quorate.topology.api.Stable;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.engine.ThreadOwner.Stop;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes a server's {@code quorate_} metrics to Micrometer, which the application must have on its class path.
 *
 * <pre>{@code
 * new QuorateMetrics(server).bindTo(registry);
 * }</pre>
 *
 * <p>Names and labels are those of {@code /metrics}. Counters become counters, which never decrease, even if a replica is reopened. All
 * else becomes gauges, including the parts of a histogram; only a Prometheus registry gets a timer for each histogram. Meters come and go
 * with the node's shards, and go when the server closes. While several servers share a registry, their series have the further tag
 * {@code quorate_node}. Thread-safe.
 */
@Stable
public final class QuorateMetrics implements MeterBinder, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(QuorateMetrics.class);

    /** The samples that the bundled dashboard shows of the process. */
    private static final Set<String> OF_PROCESS = Set.of(
            "process_cpu_seconds_total",
            "process_resident_memory_bytes",
            "jvm_memory_bytes_used",
            "jvm_gc_collection_seconds_sum");

    private final QuorateServer server;
    private final ThreadOwner threads;

    // Guarded by this.
    private final Map<MeterRegistry, RegistryShare> shares = new LinkedHashMap<>();
    private boolean includesProcess;
    private boolean closed;

    /** Reads the server's metrics every ten seconds, until this or the server is closed. */
    public QuorateMetrics(QuorateServer server) {
        this(server, Duration.ofSeconds(10));
    }

    /** @throws IllegalArgumentException if the period is less than a millisecond */
    public QuorateMetrics(QuorateServer server, Duration period) {
        long millis = period.toMillis();
        if (millis < 1) {
            throw new IllegalArgumentException("the period is " + period + ", but must be at least a millisecond");
        }
        this.server = server;
        this.threads = server.threads().child();
        threads.timer("quorate-micrometer", Stop.FINISH)
                .scheduleWithFixedDelay(this::refreshOrLog, millis, millis, TimeUnit.MILLISECONDS);
        threads.task("quorate-micrometer-close", Stop.INTERRUPT, this::closeWithServer)
                .start();
    }

    /**
     * Also publishes the four {@code process_} and {@code jvm_} metrics that the bundled dashboard shows. Leave this out if the registry
     * has Prometheus' own JVM metrics, because three of the names would collide. The dashboard also reads their name for the fourth.
     *
     * @return this
     */
    public synchronized QuorateMetrics includeProcess() {
        includesProcess = true;
        return this;
    }

    @Override
    public synchronized void bindTo(MeterRegistry registry) {
        if (!closed && !threads.isStopped()) {
            shares.computeIfAbsent(
                    registry,
                    first -> RegistryShare.open(registry, server, server.name().toString()));
            refresh();
        }
    }

    private void closeWithServer() {
        try {
            new CountDownLatch(1).await();
        } catch (InterruptedException stopped) {
            close();
        }
    }

    private void refreshOrLog() {
        try {
            refresh();
        } catch (RuntimeException e) {
            log.warn("cannot pass the metrics to Micrometer, and tries again", e);
        }
    }

    private synchronized void refresh() {
        if (!shares.isEmpty()) {
            publish(server.metricsPage()
                    .families(name -> name.startsWith("quorate_") || includesProcess && OF_PROCESS.contains(name)));
        }
    }

    synchronized void publish(List<MetricFamilySamples> families) {
        shares.values().forEach(share -> share.publish(families));
    }

    /** Removes its meters from all registries. Idempotent. */
    @Override
    public synchronized void close() {
        closed = true;
        shares.values().forEach(RegistryShare::close);
        shares.clear();
        threads.stop();
    }
}
