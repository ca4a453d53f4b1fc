package io.quorate.statemachine.subscribe;

import io.quorate.topology.ShardId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Merges the pages of several shards by time, and keeps the order of each shard. The earliest entry is released once every other shard has an
 * entry waiting, is at the end of its log, or has been silent for too long. Pure; not thread-safe.
 */
final class TrailMerge {
    /** How long the other shards wait for one that owes a page. */
    static final Duration MAX_SILENCE = Duration.ofSeconds(2);

    record Next(ShardId shard, TrailEntry entry) {}

    private static final class Lane {
        private final Deque<TrailEntry> waiting = new ArrayDeque<>();
        private boolean atEnd;
        private long silentSinceNanos;

        Instant time() {
            return waiting.element().time().map(TrailEntry.Time::instant).orElse(Instant.MIN);
        }
    }

    private final Map<ShardId, Lane> lanes = new TreeMap<>();

    void open(ShardId shard, long nowNanos) {
        lanes.put(shard, new Lane());
        add(shard, List.of(), false, nowNanos);
    }

    /** @param atEnd true if no further page is to be waited for */
    void add(ShardId shard, List<TrailEntry> page, boolean atEnd, long nowNanos) {
        Lane lane = lanes.get(shard);
        lane.waiting.addAll(page);
        lane.atEnd = atEnd;
        lane.silentSinceNanos = nowNanos;
    }

    boolean hasWaiting(ShardId shard) {
        return !lanes.get(shard).waiting.isEmpty();
    }

    boolean isEmpty() {
        return lanes.keySet().stream().noneMatch(this::hasWaiting);
    }

    /** Returns true if an entry may be released. */
    boolean isReady(long nowNanos) {
        return !isEmpty()
                && lanes.values().stream()
                        .noneMatch(lane -> lane.waiting.isEmpty()
                                && !lane.atEnd
                                && nowNanos - lane.silentSinceNanos < MAX_SILENCE.toNanos());
    }

    /** Removes the next entry, if one may be released. */
    Optional<Next> poll(long nowNanos) {
        if (!isReady(nowNanos)) {
            return Optional.empty();
        }
        return lanes.entrySet().stream()
                .filter(lane -> !lane.getValue().waiting.isEmpty())
                .min(Comparator.comparing(lane -> lane.getValue().time()))
                .map(lane -> {
                    lane.getValue().silentSinceNanos = nowNanos;
                    return new Next(lane.getKey(), lane.getValue().waiting.remove());
                });
    }
}
