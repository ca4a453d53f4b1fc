package io.quorate.statemachine.client.core;

import java.util.OptionalLong;

/**
 * Spaces the repeated questions of a client's searches for leaders. After a restart of a cluster, a thousand shards would otherwise ask
 * several times a second each, and delay the recovery that they wait for. Thread-safe.
 */
final class SearchPace {
    static final long SPACING_NANOS = 2_000_000;
    private static final long MAX_WAIT_NANOS = 2_000_000_000;

    private OptionalLong lastNanos = OptionalLong.empty();

    /** Counts a round of questions, and returns how long its search must wait at least before the next one. */
    synchronized long reserve(long nowNanos) {
        long backlog = Math.max(0, lastNanos.orElse(nowNanos) - nowNanos);
        long wait = Math.min(MAX_WAIT_NANOS, backlog);
        lastNanos = OptionalLong.of(nowNanos + wait + SPACING_NANOS);
        return wait;
    }
}
