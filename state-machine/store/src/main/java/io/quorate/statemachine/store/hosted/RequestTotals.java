package io.quorate.statemachine.store.hosted;

import io.quorate.statemachine.store.metrics.BucketTimer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The calls of one request.
 *
 * @param kind {@code command}, {@code query}, {@code timer} or {@code message}
 * @param refusals by their code
 * @param latencies the counts of {@link BucketTimer#countsUpTo}
 */
public record RequestTotals(
        String request, String kind, long calls, long handlerNanos, Map<String, Long> refusals, List<Long> latencies) {
    public RequestTotals {
        refusals = Collections.unmodifiableMap(new TreeMap<>(refusals));
        latencies = List.copyOf(latencies);
    }

    /** Adds the calls of the same request on another replica. */
    public RequestTotals plus(RequestTotals other) {
        Map<String, Long> codes = new TreeMap<>(refusals);
        other.refusals.forEach((code, count) -> codes.merge(code, count, Long::sum));
        List<Long> counts = IntStream.range(0, latencies.size())
                .mapToObj(i -> latencies.get(i) + other.latencies.get(i))
                .toList();
        return new RequestTotals(request, kind, calls + other.calls, handlerNanos + other.handlerNanos, codes, counts);
    }

    /** Returns the bucket's bound within which this share of the calls has finished, or the last bound. It is empty without a call. */
    public Optional<Double> latencySeconds(double share) {
        long all = latencies.get(latencies.size() - 1);
        int bucket = 0;
        while (bucket < latencies.size() - 2 && latencies.get(bucket) < share * all) {
            bucket++;
        }
        return all == 0 ? Optional.empty() : Optional.of(BucketTimer.boundSeconds(bucket));
    }
}
