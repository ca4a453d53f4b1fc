package io.quorate.statemachine.client;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Lets the searches of all shards share a failed attempt to connect. Each failure is told to every shard, so the pause before the next
 * attempt grows with their number. Pure, and owned by the client's thread.
 */
final class FailedDials {
    private static final long NANOS_PER_SHARD = 2_000_000;

    private record Failure(String cause, long untilNanos) {}

    private final Map<String, Failure> failures = new HashMap<>();
    private final long longestNanos;
    private final RandomGenerator random;

    FailedDials(long longestNanos, RandomGenerator random) {
        this.longestNanos = longestNanos;
        this.random = random;
    }

    void failed(String address, String cause, int shards, long now) {
        failures.values().removeIf(failure -> failure.untilNanos() - now <= 0);
        long pause = Math.min(longestNanos, shards * NANOS_PER_SHARD);
        failures.put(address, new Failure(cause, now + pause - random.nextLong(pause / 2 + 1)));
    }

    void forget(String address) {
        failures.remove(address);
    }

    /** Returns why the last attempt failed, if it is too early for another. */
    Optional<String> recent(String address, long now) {
        return Optional.ofNullable(failures.get(address))
                .filter(failure -> failure.untilNanos() - now > 0)
                .map(Failure::cause);
    }
}
