package io.quorate.server.http;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Applies the rate and concurrency limits of one lane. Thread-safe. */
final class LaneLimiter {
    /** A caller that was idle may send this many seconds' worth of requests at once. */
    static final int BURST_SECONDS = 5;

    private static final int MAX_CALLERS = 1024;

    private final Lane lane;
    private final LongSupplier nanos;
    private final Semaphore admitted;
    private final Semaphore running;
    /** When each caller's token bucket is full again, least recently used first. Guarded by this. */
    private final Map<String, Long> fullAt = new LinkedHashMap<>(16, 0.75f, true);

    LaneLimiter(Lane lane, LongSupplier nanos) {
        this.lane = lane;
        this.nanos = nanos;
        this.admitted = new Semaphore(lane.maxRunning + lane.maxWaiting);
        this.running = new Semaphore(lane.maxRunning, true);
    }

    /**
     * Admits a request, which must {@link #leave} after its response.
     *
     * @throws HttpProblem if a limit is reached
     */
    void enter(String caller) {
        if (lane.maxPerSecond > 0 && !takeToken(caller)) {
            throw new HttpProblem(
                    429,
                    "RATE_LIMITED",
                    "a caller may send " + lane.maxPerSecond + " requests of this kind per second");
        }
        if (!admitted.tryAcquire()) {
            throw new HttpProblem(
                    503, "BUSY", "the node is already working on " + lane.maxRunning + " requests of this kind");
        }
        running.acquireUninterruptibly();
    }

    void leave() {
        running.release();
        admitted.release();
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
