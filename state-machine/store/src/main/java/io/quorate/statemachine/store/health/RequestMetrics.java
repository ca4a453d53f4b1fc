package io.quorate.statemachine.store.health;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.Inspectable;
import io.quorate.statemachine.app.RequestObserver;
import io.quorate.statemachine.client.trace.CallTimes;
import io.quorate.statemachine.client.trace.Stage;
import io.quorate.statemachine.store.hosted.RequestTotals;
import io.quorate.statemachine.store.metrics.BucketTimer;
import io.quorate.statemachine.store.metrics.MetricName;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CallTag;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;

/**
 * A replica's metrics for each request of its application, from the request's first call on. Every replica applies a command, so only the
 * leader counts it, and a sum over the nodes has each call once. Thread-safe.
 */
public final class RequestMetrics implements RequestObserver {
    /** A handler may compute its codes, so further ones of one request share a label. */
    private static final int MAX_CODES = 16;

    private static final String OTHER_CODES = "other";

    /** The code of a handler's exception. Findings and alerts depend on it, so it always has its own label. */
    private static final String FAILED = "handler-failed";

    private record Key(String request, Source source) {}

    private final MetricRegistry registry;
    private final ShardId shard;
    private final Optional<Inspectable> application;
    private final BooleanSupplier leads;
    private final Map<Key, Series> series = new ConcurrentHashMap<>();

    private RequestMetrics(
            MetricRegistry registry, ShardId shard, Optional<Inspectable> application, BooleanSupplier leads) {
        this.registry = registry;
        this.shard = shard;
        this.application = application;
        this.leads = leads;
    }

    /** Begins to observe an application. One that names no requests gets no metrics. */
    public static RequestMetrics of(
            Application application, ShardId shard, MetricRegistry registry, BooleanSupplier leads) {
        Optional<Inspectable> named =
                Optional.of(application).filter(Inspectable.class::isInstance).map(Inspectable.class::cast);
        RequestMetrics metrics = new RequestMetrics(registry, shard, named, leads);
        named.ifPresent(it -> it.reportRequestsTo(metrics));
        return metrics;
    }

    /** Returns false if nothing would be counted. */
    public boolean isObserving() {
        return application.isPresent();
    }

    /** Records the latency of an encoded request that has just been answered. */
    public void answered(Bytes request, Source source, long arrivalNanos) {
        application
                .flatMap(it -> it.nameForMetrics(request))
                .ifPresent(name -> finished(name, source, System.nanoTime() - arrivalNanos));
    }

    @Override
    public void handled(String request, Source source, long handlerNanos, Optional<String> refusal) {
        if (source == Source.QUERY || leads.getAsBoolean()) {
            Series counted = series.computeIfAbsent(new Key(request, source), Series::new);
            counted.calls.inc();
            counted.handlerNanos.add(handlerNanos);
            refusal.ifPresentOrElse(counted::refused, counted.streak::succeeded);
        }
    }

    @Override
    public void finished(String request, Source source, long latencyNanos) {
        if (source == Source.QUERY || leads.getAsBoolean()) {
            series.computeIfAbsent(new Key(request, source), Series::new)
                    .latency
                    .update(latencyNanos, TimeUnit.NANOSECONDS);
        }
    }

    @Override
    public void entered(CallTag call, long nowNanos) {
        if (call instanceof CallTimes times) {
            times.enter(Stage.HANDLER, nowNanos);
        }
    }

    @Override
    public void left(CallTag call, long nowNanos) {
        if (call instanceof CallTimes times) {
            times.enter(Stage.ANSWER, nowNanos);
        }
    }

    @Override
    public void ran(CallTag call, MessageRun run) {
        if (call instanceof CallTimes times) {
            times.ran(run);
        }
    }

    /** Describes each request whose handler keeps failing. An ordinary refusal counts neither as a failure nor as a success. */
    public List<String> failing(long nowNanos) {
        return series.values().stream()
                .flatMap(each -> each.streak.problem(nowNanos).stream())
                .sorted()
                .toList();
    }

    /** Returns what has been counted since the replica opened. */
    public List<RequestTotals> totals() {
        return series.values().stream().map(Series::totals).toList();
    }

    private final class Series {
        private final String request;
        private final String kind;
        private final Counter calls;
        private final FailureStreak streak;
        private final LongAdder handlerNanos = new LongAdder();
        private final BucketTimer latency = new BucketTimer();
        private final Map<String, Counter> refusals = new TreeMap<>();

        Series(Key key) {
            this.request = key.request();
            this.kind = key.source().name().toLowerCase(Locale.ROOT);
            this.streak = new FailureStreak(
                    "the " + kind + " " + request,
                    key.source() == Source.TIMER ? FailureStreak.OF_TIMERS : FailureStreak.OF_CALLS);
            this.calls = registry.counter(name("calls").toString());
            registry.register(name("latency").toString(), latency);
            registry.<Gauge<Double>>register(name("handler.seconds.total").toString(), () -> handlerNanos.sum() / 1e9);
        }

        private MetricName name(String name) {
            return MetricName.of("quorate.request." + name)
                    .with("shard", shard.value())
                    .with("request", request)
                    .with("kind", kind);
        }

        synchronized void refused(String code) {
            if (code.equals(FAILED)) {
                streak.failed(System.nanoTime());
            }
            refusals.computeIfAbsent(
                            refusals.containsKey(code) || code.equals(FAILED) || refusals.size() < MAX_CODES
                                    ? code
                                    : OTHER_CODES,
                            label -> registry.counter(
                                    name("refusals").with("code", label).toString()))
                    .inc();
        }

        synchronized RequestTotals totals() {
            Map<String, Long> codes = new TreeMap<>();
            refusals.forEach((code, counter) -> codes.put(code, counter.getCount()));
            return new RequestTotals(
                    request,
                    kind,
                    calls.getCount(),
                    handlerNanos.sum(),
                    codes,
                    List.copyOf(latency.countsUpTo().values()));
        }
    }
}
