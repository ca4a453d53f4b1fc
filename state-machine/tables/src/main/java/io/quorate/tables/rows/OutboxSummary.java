package io.quorate.tables.rows;

import io.quorate.statemachine.app.Inspectable.Backlog;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Describes an outbox's backlog in all shards. The components are fields of {@code quorate tables list --json}.
 *
 * @param more true if a shard has stopped counting
 * @param oldestAgeSeconds a lower bound; empty if no event is pending, or if the leaders have seen none emitted since they started
 * @param fullPercent how much of its limit the fullest shard has used
 */
public record OutboxSummary(
        String name, long pending, boolean more, Optional<Long> oldestAgeSeconds, long setAside, int fullPercent) {
    static OutboxSummary of(String name, List<Backlog> shards, Instant now) {
        return new OutboxSummary(
                name,
                shards.stream().mapToLong(Backlog::events).sum(),
                shards.stream().anyMatch(Backlog::more),
                shards.stream()
                        .flatMap(backlog -> backlog.ageSeconds(now.toEpochMilli()).stream())
                        .max(Long::compare),
                shards.stream().mapToLong(Backlog::setAside).sum(),
                shards.stream().mapToInt(Backlog::fullPercent).max().orElse(0));
    }
}
