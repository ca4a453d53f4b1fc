package io.quorate.server.api;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * Decides when a watcher has waited too long for a shard. An idle shard confirms its position with a majority after each long poll.
 * Without that, the stream outlasts an election but then ends, because another node may be able to reach the shard. Not thread-safe.
 */
final class WatchOutage {
    static final Duration LIMIT = Duration.ofSeconds(9);

    private final LongSupplier nanos;
    private final LongSupplier answeredNanos;

    /** When the watcher first asked for the page that it has not got yet. */
    private OptionalLong askedNanos = OptionalLong.empty();

    /** @param answeredNanos when the shard last answered any watcher on this node, whose reads this one may be waiting for */
    WatchOutage(LongSupplier nanos, LongSupplier answeredNanos) {
        this.nanos = nanos;
        this.answeredNanos = answeredNanos;
    }

    void asked() {
        askedNanos = OptionalLong.of(askedNanos.orElseGet(nanos));
    }

    void received() {
        askedNanos = OptionalLong.empty();
    }

    /** Returns zero or less if the stream must end. */
    long nanosLeft() {
        long now = nanos.getAsLong();
        return LIMIT.toNanos() - Math.min(now - askedNanos.orElse(now), now - answeredNanos.getAsLong());
    }
}
