package io.quorate.server;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.prometheus.client.Collector;
import io.prometheus.client.Collector.MetricFamilySamples;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.engine.ThreadOwner.Stop;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes a server's {@code quorate_} metrics to Micrometer, which the application must have on its class path.
 *
 * <pre>{@code
 * new QuorateMetrics(server).bindTo(registry);
 * }</pre>
 *
 * <p>Counters become counters, which never decrease, even if a replica is reopened. All else becomes gauges, including the parts of a
 * histogram, so that their names stay those of {@code /metrics}. Meters come and go with the node's shards. Thread-safe.
 */
public final class QuorateMetrics implements MeterBinder, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(QuorateMetrics.class);

    private record Key(String name, List<Tag> tags) {}

    private final QuorateServer server;
    private final ThreadOwner threads;

    // Guarded by this.
    private final Set<MeterRegistry> registries = new LinkedHashSet<>();
    private final Map<Key, Series> series = new HashMap<>();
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
    }

    @Override
    public synchronized void bindTo(MeterRegistry registry) {
        registries.add(registry);
        refresh();
    }

    private void refreshOrLog() {
        try {
            refresh();
        } catch (RuntimeException e) {
            log.warn("cannot pass the metrics to Micrometer, and tries again", e);
        }
    }

    private synchronized void refresh() {
        if (!closed && !registries.isEmpty()) {
            publish(server.metricsPage().ownFamilies());
        }
    }

    synchronized void publish(List<MetricFamilySamples> families) {
        Set<Key> gone = new HashSet<>(series.keySet());
        for (MetricFamilySamples family : families) {
            for (MetricFamilySamples.Sample sample : family.samples) {
                Key key = new Key(
                        sample.name,
                        IntStream.range(0, sample.labelNames.size())
                                .mapToObj(i -> Tag.of(sample.labelNames.get(i), sample.labelValues.get(i)))
                                .toList());
                gone.remove(key);
                Series one = series.computeIfAbsent(key, absent -> new Series(family.type == Collector.Type.COUNTER));
                one.update(sample.value);
                registries.forEach(registry ->
                        one.meters.computeIfAbsent(registry, absent -> one.register(registry, key, family.help)));
            }
        }
        gone.forEach(key -> series.remove(key).meters.forEach(MeterRegistry::remove));
    }

    /** Removes its meters from all registries. Idempotent. */
    @Override
    public synchronized void close() {
        closed = true;
        threads.stop();
        publish(List.of());
    }

    /** One value, and its meter in each registry. */
    private static final class Series {
        private final boolean counts;
        private final Map<MeterRegistry, Meter> meters = new HashMap<>();
        private double lastRead;
        private volatile double value;

        Series(boolean counts) {
            this.counts = counts;
        }

        /** A counter that has decreased began again at zero. */
        void update(double read) {
            value = counts ? value + (read < lastRead ? read : read - lastRead) : read;
            lastRead = read;
        }

        Meter register(MeterRegistry registry, Key key, String help) {
            return counts
                    ? FunctionCounter.builder(key.name(), this, series -> series.value)
                            .tags(key.tags())
                            .description(help)
                            .register(registry)
                    : Gauge.builder(key.name(), this, series -> series.value)
                            .tags(key.tags())
                            .description(help)
                            .register(registry);
        }
    }
}
