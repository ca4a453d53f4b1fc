package io.quorate.tables;

import io.quorate.tables.codec.Codecs;
import io.quorate.tables.keys.StoreKeys;
import io.quorate.topology.api.Stable;
import io.quorate.wal.log.Bytes;
import java.lang.reflect.Type;
import java.util.Optional;

/**
 * Declares a queue of events for the world outside the shard. A handler {@linkplain Writes#emit emits} an event, which is stored if and only
 * if the command's writes are. A {@linkplain TableClient#relay relay} later passes it to a receiver, and deletes it once that has returned.
 *
 * <p>Each event is delivered at least once, also through failovers and splits. The events with one routing key go to one consumer at a time, in
 * the order of their commands. A repeat may come at any later time, so the receiver should check {@link Event#id}. An event that keeps
 * failing is set aside for an operator, and the later ones of its key then go on. Events stay in the shard for as long as no relay delivers them, up to a
 * {@linkplain Schema.Builder#limitOutbox limit}.
 *
 * @param <E> the event
 */
@Stable
public final class Outbox<E extends Record> {
    final Type eventType;
    final Bytes prefix;

    /** The table whose changes are the events. */
    final Optional<Table<?, ?>> table;

    private final String name;

    Outbox(String name, Type eventType, Optional<Table<?, ?>> table) {
        this.name = name;
        this.eventType = eventType;
        this.prefix = StoreKeys.prefix(StoreKeys.EVENTS, name);
        this.table = table;
    }

    /**
     * Declares an outbox.
     *
     * @param name lower-case letters, digits and dashes
     * @param event a record whose first field is its routing key. For several kinds of events, give it a field that is a sealed interface
     */
    public static <E extends Record> Outbox<E> of(String name, Class<E> event) {
        Outbox<E> outbox = new Outbox<>(name, event, Optional.empty());
        KeyFields.checkRoutingField(event, Codecs.NEWEST.of(event).shape());
        return outbox;
    }

    public String name() {
        return name;
    }

    /** Two outboxes are equal if they were declared in the same way. */
    @Override
    public boolean equals(Object other) {
        return other instanceof Outbox<?> that
                && name.equals(that.name)
                && eventType.equals(that.eventType)
                && table.equals(that.table);
    }

    @Override
    public int hashCode() {
        return name.hashCode();
    }

    @Override
    public String toString() {
        return "outbox " + name;
    }
}
