package io.quorate.server.metrics;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.quorate.statemachine.store.metrics.MetricName;
import io.quorate.wal.membership.MemberState;
import io.quorate.wal.membership.MembershipCounter;
import io.quorate.wal.membership.MembershipService;
import io.quorate.wal.membership.MembershipView;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** A node's view of the membership as metrics. All are 0 while the node runs no membership protocol. */
public final class MembershipMetrics {
    private final MetricRegistry registry;
    private final Supplier<Optional<MembershipService>> service;

    public MembershipMetrics(MetricRegistry registry, Supplier<Optional<MembershipService>> service) {
        this.registry = registry;
        this.service = service;
    }

    public void register() {
        for (MemberState state : MemberState.values()) {
            gauge(
                    MetricName.of("quorate_members").with("state", label(state)),
                    view -> view.members().stream()
                            .filter(each -> each.member().state() == state)
                            .count());
        }
        gauge(MetricName.of("quorate_members_local_health"), MembershipView::localHealth);
        gauge(MetricName.of("quorate_members_coordinator"), view -> view.coordinates() ? 1 : 0);
        for (MembershipCounter counter : MembershipCounter.values()) {
            MetricName name = counter.isDrop()
                    ? MetricName.of("quorate_members_dropped_total").with("reason", label(counter))
                    : MetricName.of("quorate_members_" + label(counter) + "_total");
            gauge(name, view -> view.count(counter));
        }
    }

    private void gauge(MetricName name, ToLongFunction<MembershipView> value) {
        Gauge<Long> gauge = () ->
                service.get().map(member -> value.applyAsLong(member.view())).orElse(0L);
        registry.register(name.toString(), gauge);
    }

    private static String label(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
