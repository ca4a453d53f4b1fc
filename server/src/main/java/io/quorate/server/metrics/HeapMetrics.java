package io.quorate.server.metrics;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;

/** How full the heap stays after garbage collection. The used heap also counts garbage, so a healthy node comes close to its limit too. */
public final class HeapMetrics {
    private HeapMetrics() {}

    /** Registers the gauge. Of the heap's pools, only those for long-lived objects support a usage threshold. */
    public static void register(MetricRegistry registry) {
        registry.<Gauge<?>>register(
                "quorate_heap_retained_ratio",
                () -> ManagementFactory.getMemoryPoolMXBeans().stream()
                        .filter(pool -> pool.getType() == MemoryType.HEAP && pool.isUsageThresholdSupported())
                        .mapToDouble(HeapMetrics::retained)
                        .max()
                        .orElse(Double.NaN));
    }

    /** G1 also frees old objects without updating the figure of the last collection, so the present use is an upper bound. */
    private static double retained(MemoryPoolMXBean pool) {
        MemoryUsage now = pool.getUsage();
        MemoryUsage collected = pool.getCollectionUsage();
        long limit = now.getMax() > 0 ? now.getMax() : Runtime.getRuntime().maxMemory();
        return collected == null ? 0 : (double) Math.min(collected.getUsed(), now.getUsed()) / limit;
    }
}
