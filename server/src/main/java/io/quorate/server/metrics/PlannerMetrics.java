package io.quorate.server.metrics;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.quorate.failover.plan.FailoverAction;
import io.quorate.failover.plan.FailoverHold;
import io.quorate.failover.plan.PlannerActivity;
import io.quorate.statemachine.store.metrics.MetricName;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;

/** The work of a node's failover planner. Every series exists from the start, so that Prometheus sees a counter's first increase. */
public final class PlannerMetrics {
    private PlannerMetrics() {}

    public static void register(MetricRegistry registry, Supplier<PlannerActivity> planner) {
        registry.<Gauge<?>>register(
                "quorate_failover_active", () -> planner.get().active());
        registry.<Gauge<?>>register(
                "quorate_failover_running_actions", () -> planner.get().running());
        registerEach(
                registry,
                "holds",
                "cause",
                FailoverHold.Cause.values(),
                () -> planner.get().holds());
        registerEach(
                registry,
                "actions_total",
                "kind",
                FailoverAction.Kind.values(),
                () -> planner.get().done());
        registerEach(
                registry,
                "failures_total",
                "kind",
                FailoverAction.Kind.values(),
                () -> planner.get().failed());
    }

    private static <E extends Enum<E>> void registerEach(
            MetricRegistry registry, String suffix, String label, E[] values, Supplier<Map<E, Long>> counts) {
        for (E value : values) {
            MetricName name = MetricName.of("quorate_failover_" + suffix)
                    .with(label, value.name().toLowerCase(Locale.ROOT));
            registry.<Gauge<?>>register(name.toString(), () -> counts.get().getOrDefault(value, 0L));
        }
    }
}
