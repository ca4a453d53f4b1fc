package io.quorate.tables;

import io.quorate.tables.outbox.Outboxes;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/** What the queries of an outbox know of their replica besides its rows. The replica sets both fields before its first query. */
final class ReplicaFacts {
    volatile IntSupplier level = () -> 1;
    volatile Optional<LongSupplier> renumbering = Optional.empty();

    Outboxes.Shard at(Layout layout) {
        return new Outboxes.Shard(
                layout.outboxes().areQueues(level.getAsInt()),
                renumbering
                        .map(distance -> OptionalLong.of(distance.getAsLong()))
                        .orElse(OptionalLong.empty()));
    }
}
