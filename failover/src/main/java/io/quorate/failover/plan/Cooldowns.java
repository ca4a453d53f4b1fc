package io.quorate.failover.plan;

import io.quorate.wal.retry.Backoff;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Counts repeated events, so that the pause after each can be twice as long as the one before.
 *
 * @param <K> what the events are about
 */
final class Cooldowns<K> {
    private record Streak(int count, long lastMillis, String note) {}

    private static final Streak NONE = new Streak(0, 0, "");

    private final Map<K, Streak> streaks = new HashMap<>();
    private final Duration memory;

    /** @param memory a streak ends after this long without an event */
    Cooldowns(Duration memory) {
        this.memory = memory;
    }

    void add(K key, long nowMillis, String note) {
        streaks.put(key, new Streak(Math.min(count(key) + 1, 30), nowMillis, note));
    }

    void clear(K key) {
        streaks.remove(key);
    }

    void expire(long nowMillis) {
        streaks.values().removeIf(streak -> nowMillis - streak.lastMillis > memory.toMillis());
    }

    int count(K key) {
        return streaks.getOrDefault(key, NONE).count;
    }

    String note(K key) {
        return streaks.getOrDefault(key, NONE).note;
    }

    boolean isActive(K key, long nowMillis, Duration first, Duration longest) {
        Streak streak = streaks.getOrDefault(key, NONE);
        Backoff millis = new Backoff(first.toMillis(), longest.toMillis());
        return streak.count > 0 && nowMillis - streak.lastMillis < millis.pause(streak.count - 1);
    }
}
