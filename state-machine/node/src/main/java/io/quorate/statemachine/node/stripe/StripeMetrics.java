package io.quorate.statemachine.node.stripe;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.metrics.MetricName;
import io.quorate.wal.stripe.StripedObject;
import io.quorate.wal.stripe.store.Rebuild;
import io.quorate.wal.stripe.store.Scrub;
import io.quorate.wal.stripe.store.Survey;
import io.quorate.wal.stripe.store.Survey.Condition;
import java.util.function.Supplier;

/** What a shard's leader knows of its striped objects, among the metrics of the shard. Elsewhere what is missing is 0. */
final class StripeMetrics {
    private final ManagedShard shard;
    private final MetricRegistry registry;
    private volatile long missing;
    private volatile long problems;

    StripeMetrics(ManagedShard shard) {
        this.shard = shard;
        this.registry = shard.metrics();
        gauge("objects", () -> shard.objects().published().size());
        gauge(
                "object.bytes",
                () -> shard.objects().published().stream()
                        .mapToLong(StripedObject::length)
                        .sum());
        gauge("missing.seats", () -> shard.status().leads() ? missing : 0);
        gauge("problems", () -> shard.status().leads() ? problems : 0);
        count("rebuilt.bytes", 0);
        count("scrubbed.chunks", 0);
        count("damages", 0);
    }

    static long missing(ManagedShard shard) {
        return shard.metrics().getMetrics().get(name(shard, "missing.seats")) instanceof Gauge<?> gauge
                ? ((Number) gauge.getValue()).longValue()
                : 0;
    }

    private String name(String what) {
        return name(shard, what);
    }

    private static String name(ManagedShard shard, String what) {
        return MetricName.of("quorate.stripe." + what)
                .with("shard", shard.descriptor().shard().value())
                .toString();
    }

    private void gauge(String what, Supplier<Number> value) {
        registry.gauge(name(what), () -> value::get);
    }

    private void count(String what, long more) {
        registry.counter(name(what)).inc(more);
    }

    void surveyed(Survey survey) {
        missing = survey.objects().published().stream()
                .mapToLong(object -> object.seats().size() - survey.count(object, Condition.HELD))
                .sum();
    }

    void rebuilt(Rebuild.Report report) {
        problems = report.left().size();
        count("rebuilt.bytes", report.bytes());
    }

    void scrubbed(Scrub.Report report) {
        count("scrubbed.chunks", report.chunks());
        count("damages", report.found());
    }
}
