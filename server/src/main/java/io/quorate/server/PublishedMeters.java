package io.quorate.server;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.prometheus.client.Collector;
import io.prometheus.client.Collector.MetricFamilySamples;
import io.prometheus.client.Collector.MetricFamilySamples.Sample;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The meters of one node in one Micrometer registry. Not thread-safe.
 *
 * <p>Most samples become a gauge or a counter of their name. Micrometer's Prometheus registry reserves the suffixes {@code _bucket} and
 * {@code _info}, and cuts them off a gauge. It gets the meters to which it adds them itself: a timer, and a gauge named {@code *.info}.
 */
final class PublishedMeters {
    private static final String INFO = "_info";

    private record Key(MeterRegistry registry, String name, List<Tag> tags) {}

    private record Value(String help, boolean counts, double value) {}

    private final MeterRegistry registry;
    private final Map<Key, Series> series = new HashMap<>();
    private final Map<Key, ReplayedTimer> timers = new HashMap<>();

    PublishedMeters(MeterRegistry registry) {
        this.registry = registry;
    }

    /** Makes the registry show these families and no others of this node. Each series gets the further tags. */
    void publish(List<MetricFamilySamples> families, List<Tag> further) {
        List<MeterRegistry> leaves = leavesOf(registry).toList();
        List<MeterRegistry> plain =
                leaves.stream().filter(leaf -> !reservesSuffixes(leaf)).toList();
        boolean reserved = plain.size() < leaves.size();
        Map<Key, Value> values = new LinkedHashMap<>();
        Map<Key, Buckets> histograms = new LinkedHashMap<>();
        for (MetricFamilySamples family : families) {
            boolean histogram = family.type == Collector.Type.HISTOGRAM;
            for (Sample sample : family.samples) {
                List<Tag> tags = tagsOf(sample, further);
                Value value = new Value(family.help, family.type == Collector.Type.COUNTER, sample.value);
                if (!reserved || !histogram && !sample.name.endsWith(INFO)) {
                    values.put(new Key(registry, sample.name, tags), value);
                    continue;
                }
                plain.forEach(leaf -> values.put(new Key(leaf, sample.name, tags), value));
                if (histogram) {
                    List<Tag> common = tags.stream()
                            .filter(tag -> !tag.getKey().equals("le"))
                            .toList();
                    histograms
                            .computeIfAbsent(new Key(registry, family.name, common), key -> new Buckets(family.help))
                            .add(sample);
                } else {
                    String stem = sample.name.substring(0, sample.name.length() - INFO.length());
                    values.put(new Key(registry, stem + ".info", tags), value);
                }
            }
        }
        removeAllBut(values, histograms);
        values.forEach((key, value) ->
                series.computeIfAbsent(key, absent -> new Series(key, value)).update(value.value()));
        histograms.forEach((key, buckets) -> timers.computeIfAbsent(
                        key,
                        absent -> new ReplayedTimer(registry, key.name(), key.tags(), buckets.help, buckets.counts))
                .update(buckets.counts, buckets.sum));
    }

    void clear() {
        removeAllBut(Map.of(), Map.of());
    }

    private void removeAllBut(Map<Key, Value> values, Map<Key, Buckets> histograms) {
        for (Key key : List.copyOf(series.keySet())) {
            if (!values.containsKey(key)) {
                key.registry().remove(series.remove(key).meter);
            }
        }
        for (Key key : List.copyOf(timers.keySet())) {
            if (!histograms.containsKey(key)) {
                registry.remove(timers.remove(key).meter());
            }
        }
    }

    private static Stream<MeterRegistry> leavesOf(MeterRegistry registry) {
        return registry instanceof CompositeMeterRegistry composite
                ? composite.getRegistries().stream().flatMap(PublishedMeters::leavesOf)
                : Stream.of(registry);
    }

    /** Asks the naming convention, because the Prometheus registry's class may be absent. */
    private static boolean reservesSuffixes(MeterRegistry registry) {
        return registry.config()
                .namingConvention()
                .name("quorate_bucket", Meter.Type.GAUGE)
                .equals("quorate");
    }

    private static List<Tag> tagsOf(Sample sample, List<Tag> further) {
        List<Tag> tags = new ArrayList<>(further);
        for (int i = 0; i < sample.labelNames.size(); i++) {
            tags.add(Tag.of(sample.labelNames.get(i), sample.labelValues.get(i)));
        }
        return tags;
    }

    /** The samples of one series of a histogram. */
    private static final class Buckets {
        private final String help;
        private final SortedMap<Double, Long> counts = new TreeMap<>();
        private double sum;

        Buckets(String help) {
            this.help = help;
        }

        void add(Sample sample) {
            int le = sample.labelNames.indexOf("le");
            if (le >= 0) {
                String bound = sample.labelValues.get(le);
                counts.put(bound.equals("+Inf") ? Double.POSITIVE_INFINITY : Double.parseDouble(bound), (long)
                        sample.value);
            } else if (sample.name.endsWith("_sum")) {
                sum = sample.value;
            }
        }
    }

    /** One value and its meter. */
    private static final class Series {
        private final boolean counts;
        private final Meter meter;
        private double lastRead;
        private volatile double value;

        Series(Key key, Value first) {
            counts = first.counts();
            update(first.value());
            meter = counts
                    ? FunctionCounter.builder(key.name(), this, series -> series.value)
                            .tags(key.tags())
                            .description(first.help())
                            .register(key.registry())
                    : Gauge.builder(key.name(), this, series -> series.value)
                            .tags(key.tags())
                            .description(first.help())
                            .register(key.registry());
        }

        /** A counter that has decreased began again at zero. */
        void update(double read) {
            value = counts ? value + (read < lastRead ? read : read - lastRead) : read;
            lastRead = read;
        }
    }
}
