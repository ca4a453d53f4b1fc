package io.quorate.server.http;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Timer;
import io.quorate.statemachine.store.metrics.BucketTimer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/** Counts the requests of one port. No label holds a caller's text, so the number of series is bounded. Thread-safe. */
final class HttpMetrics {
    private static final Set<Integer> REFUSALS = Set.of(401, 403, 413, 414, 429, 431, 503);

    private record Series(String method, String route, int status) {}

    private final MetricRegistry registry;
    private final Map<Series, Counter> requests = new ConcurrentHashMap<>();
    private final Timer dataLatency;
    private final LongAdder open = new LongAdder();

    HttpMetrics(MetricRegistry registry) {
        this.registry = registry;
        this.dataLatency = registry.timer("quorate_http_data_seconds", BucketTimer::new);
        registry.remove("quorate_http_open_requests"); // left by an attempt that found the port taken
        registry.<Gauge<?>>register("quorate_http_open_requests", open::sum);
        // A rate misses the first events of a series that does not start at zero.
        List.of("BUSY", "RATE_LIMITED").forEach(this::refusals);
        requests(new Series("GET", "/metrics", 200));
    }

    void opened() {
        open.increment();
    }

    void closed() {
        open.decrement();
    }

    void answered(Optional<HttpRoute> route, int status, long nanos) {
        requests(new Series(
                        route.map(HttpRoute::method).orElse("other"),
                        route.map(HttpRoute::path).orElse("other"),
                        status))
                .inc();
        if (route.isPresent() && route.get().lane() == Lane.KEYS) {
            dataLatency.update(nanos, TimeUnit.NANOSECONDS);
        }
    }

    void failed(HttpProblem problem) {
        if (REFUSALS.contains(problem.status())) {
            refusals(problem.code()).inc();
        }
    }

    private Counter refusals(String code) {
        return registry.counter("quorate_http_refusals_total;code=" + code);
    }

    private Counter requests(Series series) {
        return requests.computeIfAbsent(
                series,
                absent -> registry.counter("quorate_http_requests_total;method=" + absent.method() + ";route="
                        + absent.route().replace("...}", "").replace('{', ':').replace("}", "") + ";status="
                        + absent.status()));
    }
}
