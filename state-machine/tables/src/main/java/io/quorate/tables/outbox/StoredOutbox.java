package io.quorate.tables.outbox;

import io.quorate.statemachine.app.StateView;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.keys.StoreKeys;
import io.quorate.tables.wire.EventKey;
import io.quorate.wal.log.Bytes;
import java.util.Optional;

/**
 * An outbox as one version of a schema stores it. Its holds and its set-aside events lie among the events, under names with a space, which no
 * declared outbox has. A split therefore divides them as it does the events.
 *
 * @param source the table whose changes it gets
 */
public record StoredOutbox(
        String name, Bytes events, Bytes holds, Bytes setAside, Bytes loadKey, Limit limit, Optional<Source> source) {
    /** The routing key of the event that tells a consumer to begin again. Every shard owns it. */
    public static final String RESET_KEY = "quorate.reset";

    /** Such an event still fits an answer. */
    public static final int MAX_EVENT_BYTES = 8 << 20;

    /** Even with each byte escaped, such a routing key fits a command of its lease in an entry of the smallest preset. */
    public static final int MAX_KEY_BYTES = 100 << 10;

    static final String HOLDS = " holds";
    static final String SET_ASIDE = " set aside";

    /** The most that one shard keeps of an outbox, including what is set aside. */
    public record Limit(long events, long bytes) {
        public static final Limit DEFAULT = new Limit(10_000_000, 4L << 30);

        public Limit {
            if (events < 1 || bytes < 1) {
                throw new IllegalArgumentException("the limits of an outbox must be positive, but are " + events
                        + " events and " + bytes + " bytes");
            }
        }
    }

    /** A captured table. */
    public interface Source {
        /** Returns the prefix of its rows. */
        Bytes rows();

        /** Returns the fields of a stored row, after the backfills that it still needs. */
        Bytes computed(Bytes stored);

        /** Returns the key of the row that an event describes; empty if this build cannot read the event. */
        Optional<Bytes> rowOf(Bytes change);
    }

    public static StoredOutbox of(String name, Limit limit, Optional<Source> source) {
        return new StoredOutbox(
                name,
                StoreKeys.prefix(StoreKeys.EVENTS, name),
                prefix(name + HOLDS),
                prefix(name + SET_ASIDE),
                new TupleWriter().integer(0).string("outbox").string(name).toBytes(),
                limit,
                source);
    }

    /** Returns an outbox of which only the name is known. */
    public static StoredOutbox named(String name) {
        return of(name, Limit.DEFAULT, Optional.empty());
    }

    private static Bytes prefix(String name) {
        return new TupleWriter().integer(StoreKeys.EVENTS).string(name).toBytes();
    }

    /** Returns true if any event is pending or set aside, also one of another shard. */
    public boolean hasEvents(StateView view) {
        return StoreKeys.hasAtLeast(view, events, 1) || StoreKeys.hasAtLeast(view, setAside, 1);
    }

    Bytes eventKey(EventKey event) {
        return StoreKeys.join(events, event.encode());
    }

    Bytes setAsideKey(EventKey event) {
        return StoreKeys.join(setAside, event.encode());
    }

    Bytes holdKey(String routingKey) {
        return new TupleWriter().raw(holds).string(routingKey).toBytes();
    }

    boolean isOwned(StateView view, String routingKey) {
        return isReset(routingKey) || view.owns(Bytes.utf8(routingKey));
    }

    boolean isReset(String routingKey) {
        return source.isPresent() && routingKey.equals(RESET_KEY);
    }
}
