package io.quorate.tables.wire;

import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.wal.log.Bytes;
import java.util.Comparator;
import java.util.Optional;

/** Identifies an event within its outbox. Events are stored in the order of these fields. */
public record EventKey(String key, long revision, int position) implements Comparable<EventKey> {
    private static final Comparator<EventKey> ORDER = Comparator.comparing(EventKey::key)
            .thenComparingLong(EventKey::revision)
            .thenComparingInt(EventKey::position);

    /** Reads the key of a row that {@link Reserved.ReadEvents} has returned. */
    public static EventKey decode(Bytes stored) {
        TupleReader in = new TupleReader(stored);
        return new EventKey(in.string(), in.integer(), (int) in.integer());
    }

    /** Returns empty for bytes that no event has as its key. */
    public static Optional<EventKey> tryDecode(Bytes stored) {
        try {
            return Optional.of(decode(stored)).filter(key -> key.encode().equals(stored));
        } catch (CodecException malformed) {
            return Optional.empty();
        }
    }

    @Override
    public int compareTo(EventKey other) {
        return ORDER.compare(this, other);
    }

    public Bytes encode() {
        return new TupleWriter().string(key).integer(revision).integer(position).toBytes();
    }

    public String id() {
        return key + "/" + revision + "/" + position;
    }

    /** Returns the key after which {@link Reserved.ReadEvents} continues with the next routing key. */
    public static Bytes endOf(String key) {
        return TupleWriter.endOf(new TupleWriter().string(key).toBytes());
    }
}
