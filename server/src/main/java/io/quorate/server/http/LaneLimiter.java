package io.quorate.server.http;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Limits the rate of each caller in one lane. Thread-safe. */
final class LaneLimiter {
    /** A caller that was idle may send this many seconds' worth of requests at once. */
    static final int BURST_SECONDS = 5;

    private static final int MAX_CALLERS = 1024;

    private final Lane lane;
    private final LongSupplier nanos;
    /** When each caller's token bucket is full again, least recently used first. Guarded by this. */
    private final Map<String, Long> fullAt = new LinkedHashMap<>(16, 0.75f, true);

    LaneLimiter(Lane lane, LongSupplier nanos) {
        this.lane = lane;
        this.nanos = nanos;
    }

    /** @throws HttpProblem if the caller exceeds its rate */
    void enter(String caller) {
        if (lane.maxPerSecond > 0 && !takeToken(caller)) {
            throw new HttpProblem(
                    429,
                    "RATE_LIMITED",
                    "a caller may send " + lane.maxPerSecond + " requests of this kind per second");
        }
    }

    private synchronized boolean takeToken(String caller) {
        long now = nanos.getAsLong();
        long debt =
                Math.max(0, fullAt.getOrDefault(caller, now) - now) + TimeUnit.SECONDS.toNanos(1) / lane.maxPerSecond;
        if (debt > TimeUnit.SECONDS.toNanos(BURST_SECONDS)) {
            return false;
        }
        fullAt.put(caller, now + debt);
        if (fullAt.size() > MAX_CALLERS) {
            fullAt.remove(fullAt.keySet().iterator().next());
        }
        return true;
    }
}
