package io.quorate.statemachine.client.core;

import java.util.OptionalLong;

/**
 * Spaces the repeated questions of a client's searches for leaders. After a restart of a cluster, a thousand shards would otherwise ask
 * several times a second each, and delay the recovery that they wait for. Thread-safe.
 */
final class SearchPace {
    static final long SPACING_NANOS = 2_000_000;

    /** A search that has lasted for so long waits for more than an election, and takes twice the room. */
    static final long LONG_SEARCH_NANOS = 10_000_000_000L;

    /** Long waits end at multiples of this, so that the questions of many shards share a message. */
    static final long GRID_NANOS = 100_000_000;

    private static final long MAX_WAIT_NANOS = 2_000_000_000;

    private OptionalLong lastNanos = OptionalLong.empty();

    /** Counts a round of questions, and returns how long its search must wait at least before the next one. */
    synchronized long reserve(long nowNanos, long searchedNanos) {
        int weight = searchedNanos < LONG_SEARCH_NANOS ? 1 : 2;
        long backlog = Math.max(0, lastNanos.orElse(nowNanos) - nowNanos);
        long wait = Math.min(weight * MAX_WAIT_NANOS, backlog);
        lastNanos = OptionalLong.of(nowNanos + wait + weight * SPACING_NANOS);
        return wait < 2 * GRID_NANOS ? wait : wait - Math.floorMod(nowNanos + wait, GRID_NANOS);
    }
}
