package io.quorate.tables;

import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.keys.StoreKeys;
import io.quorate.tables.wire.RoutingKeys;
import io.quorate.topology.api.Stable;
import io.quorate.wal.log.Bytes;

/**
 * Declares a queue of events for the world outside the shard. A handler {@linkplain Writes#emit emits} an event, which is stored if and only
 * if the command's writes are. A {@linkplain TableClient#relay relay} later passes it to a receiver, and deletes it once that has returned.
 *
 * <p>Each event is delivered at least once, also through failovers and splits. The first deliveries of the events with one routing key are in
 * the order of their commands. A repeat may come at any later time, so the receiver should check {@link Event#id}. Events stay in the shard
 * for as long as no relay delivers them.
 *
 * @param <E> the event
 */
@Stable
public final class Outbox<E extends Record> {
    final Class<E> eventType;
    final Bytes prefix;

    private final String name;

    private Outbox(String name, Class<E> eventType) {
        this.name = name;
        this.eventType = eventType;
        this.prefix = StoreKeys.prefix(StoreKeys.EVENTS, name);
        KeyFields.checkRoutingField(eventType, Codecs.NEWEST.of(eventType).shape());
    }

    /**
     * Declares an outbox.
     *
     * @param name lower-case letters, digits and dashes
     * @param event a record whose first field is its routing key. For several kinds of events, give it a field that is a sealed interface
     */
    public static <E extends Record> Outbox<E> of(String name, Class<E> event) {
        return new Outbox<>(name, event);
    }

    public String name() {
        return name;
    }

    Bytes storeKey(Bytes event, long revision, int position) {
        return new TupleWriter()
                .raw(prefix)
                .string(RoutingKeys.of(event, 0).utf8())
                .integer(revision)
                .integer(position)
                .toBytes();
    }

    @Override
    public String toString() {
        return "outbox " + name;
    }
}
