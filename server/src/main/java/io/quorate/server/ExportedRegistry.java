package io.quorate.server;

import com.codahale.metrics.Metric;
import com.codahale.metrics.MetricRegistry;
import io.quorate.statemachine.store.metrics.MetricName;

/** Refuses a name that cannot be exported, which would otherwise make every request for {@code /metrics} fail. */
final class ExportedRegistry extends MetricRegistry {
    @Override
    public <T extends Metric> T register(String name, T metric) {
        try {
            MetricName.parse(name);
        } catch (IllegalArgumentException e) {
            // The superclass would report an IllegalArgumentException as a name that is already in use.
            throw new IllegalStateException(
                    "cannot export the metric '" + name
                            + "': use letters, digits, dots and underscores, and append labels as ;label=value",
                    e);
        }
        return super.register(name, metric);
    }
}
