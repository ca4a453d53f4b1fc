package io.quorate.server.metrics;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Timer;
import io.prometheus.client.Collector.MetricFamilySamples;
import io.prometheus.client.CounterMetricFamily;
import io.prometheus.client.GaugeMetricFamily;
import io.quorate.statemachine.rocksdb.RocksDbStateStoreFactory;
import io.quorate.statemachine.store.StateStoreFactory;
import io.quorate.statemachine.store.hosted.ManagedShard;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;

/** Reports the stores of a node as a whole, so that the lean level has these figures without further series for each shard. Thread-safe. */
final class StoreMetrics {
    private final Total applySeconds = new Total();
    private final Total stallSeconds = new Total();
    private Optional<RocksDbStateStoreFactory> rocksDb = Optional.empty();

    /** A sum of counters that never falls, although each of them starts over or ends with its replica. */
    private static final class Total {
        private final Map<MetricRegistry, Double> counted = new WeakHashMap<>();
        private double sum;

        void update(MetricRegistry replica, double value) {
            double before = counted.getOrDefault(replica, 0.0);
            sum += value < before ? value : value - before;
            counted.put(replica, value);
        }
    }

    synchronized void watch(StateStoreFactory stores) {
        rocksDb = stores instanceof RocksDbStateStoreFactory rocks ? Optional.of(rocks) : Optional.empty();
    }

    synchronized List<MetricFamilySamples> collect(Collection<ManagedShard> shards) {
        double pendingBytes = 0;
        for (ManagedShard shard : shards) {
            pendingBytes += gauge(shard, "quorate.store.compaction.pending.bytes");
            stallSeconds.update(shard.metrics(), gauge(shard, "quorate.store.stall.seconds.total"));
            if (UsageMetrics.metric(shard, "quorate.apply") instanceof Timer apply) {
                applySeconds.update(shard.metrics(), UsageMetrics.sum(apply) / 1e9);
            }
        }
        return List.of(
                new CounterMetricFamily(
                        "quorate_node_apply_seconds_total",
                        "Time that all replicas have spent applying.",
                        applySeconds.sum),
                new CounterMetricFamily(
                        "quorate_node_stall_seconds_total",
                        "Time that all stores have delayed writes.",
                        stallSeconds.sum),
                new GaugeMetricFamily(
                        "quorate_node_compaction_pending_bytes",
                        "What the compactions of all stores must rewrite.",
                        pendingBytes),
                new CounterMetricFamily(
                        "quorate_store_cache_hits_total",
                        "Blocks that were found in the block cache.",
                        rocksDb.map(RocksDbStateStoreFactory::cacheHits).orElse(0L)),
                new CounterMetricFamily(
                        "quorate_store_cache_misses_total",
                        "Blocks that were read from the page cache or the disk.",
                        rocksDb.map(RocksDbStateStoreFactory::cacheMisses).orElse(0L)),
                new CounterMetricFamily(
                        "quorate_store_row_cache_hits_total",
                        "Reads of a key that the row cache answered.",
                        rocksDb.map(RocksDbStateStoreFactory::rowCacheHits).orElse(0L)),
                new CounterMetricFamily(
                        "quorate_store_row_cache_misses_total",
                        "Reads of a key that the row cache left to RocksDB.",
                        rocksDb.map(RocksDbStateStoreFactory::rowCacheMisses).orElse(0L)),
                new GaugeMetricFamily(
                        "quorate_store_dirty_bytes",
                        "Overwritten rows that the row cache has yet to write to RocksDB.",
                        rocksDb.map(RocksDbStateStoreFactory::dirtyBytes).orElse(0L)),
                new GaugeMetricFamily(
                        "quorate_store_memory_bytes",
                        "Memory in use for the caches and the write buffers.",
                        rocksDb.map(RocksDbStateStoreFactory::usedBytes).orElse(0L)));
    }

    private static double gauge(ManagedShard shard, String name) {
        return UsageMetrics.metric(shard, name) instanceof Gauge<?> gauge && gauge.getValue() instanceof Number value
                ? value.doubleValue()
                : 0;
    }
}
