package io.quorate.server;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.prometheus.client.Collector.MetricFamilySamples;
import java.util.ArrayList;
import java.util.List;

/**
 * A server's part of a Micrometer registry. A registry keeps one meter for each name and set of tags, so while several servers share it,
 * their series carry the tag {@value #NODE_TAG}. Thread-safe.
 */
final class RegistryShare {
    static final String NODE_TAG = "quorate_node";

    /** The open shares of this JVM, because binders know nothing of each other. Its lock guards all fields. */
    private static final List<RegistryShare> OPEN = new ArrayList<>();

    private final MeterRegistry registry;
    private final Object server;
    private final String node;
    private final PublishedMeters meters;
    private List<MetricFamilySamples> families = List.of();
    private List<Tag> tags = List.of();

    private RegistryShare(MeterRegistry registry, Object server, String node) {
        this.registry = registry;
        this.server = server;
        this.node = node;
        this.meters = new PublishedMeters(registry);
    }

    /** @param server tells servers apart; of several shares of one server, only the oldest shows */
    static RegistryShare open(MeterRegistry registry, Object server, String node) {
        synchronized (OPEN) {
            RegistryShare share = new RegistryShare(registry, server, node);
            OPEN.add(share);
            share.retagAll();
            return share;
        }
    }

    void publish(List<MetricFamilySamples> current) {
        synchronized (OPEN) {
            families = current;
            if (shown().contains(this)) {
                meters.publish(families, tags);
            }
        }
    }

    void close() {
        synchronized (OPEN) {
            OPEN.remove(this);
            meters.clear();
            retagAll();
        }
    }

    private List<RegistryShare> shown() {
        List<RegistryShare> shown = new ArrayList<>();
        for (RegistryShare share : OPEN) {
            if (share.registry == registry && shown.stream().noneMatch(other -> other.server == share.server)) {
                shown.add(share);
            }
        }
        return shown;
    }

    /** Prometheus' registry wants the same tag keys on all meters of a name, so the old meters go before any new one comes. */
    private void retagAll() {
        List<RegistryShare> shown = shown();
        for (RegistryShare share : shown) {
            if (share.tags.isEmpty() == shown.size() > 1) {
                share.meters.clear();
                share.tags = shown.size() > 1 ? share.unusedTag(shown) : List.of();
            }
        }
        shown.forEach(share -> share.meters.publish(share.families, share.tags));
    }

    /** Nodes of different clusters may have the same name. */
    private List<Tag> unusedTag(List<RegistryShare> shown) {
        List<List<Tag>> used = shown.stream().map(share -> share.tags).toList();
        List<Tag> tag = List.of(Tag.of(NODE_TAG, node));
        for (int number = 2; used.contains(tag); number++) {
            tag = List.of(Tag.of(NODE_TAG, node + "#" + number));
        }
        return tag;
    }
}
