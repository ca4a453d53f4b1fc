package io.quorate.tables.wire;

import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.wal.log.Bytes;

/** Identifies an event within its outbox. Events are stored in the order of these fields. */
public record EventKey(String key, long revision, int position) {
    /** Reads the key of a row that {@link Reserved.ReadEvents} has returned. */
    public static EventKey decode(Bytes stored) {
        TupleReader in = new TupleReader(stored);
        return new EventKey(in.string(), in.integer(), (int) in.integer());
    }

    public Bytes encode() {
        return new TupleWriter().string(key).integer(revision).integer(position).toBytes();
    }

    public String id() {
        return key + "/" + revision + "/" + position;
    }

    /** Returns where the next page continues if one ends with this event. It skips the key's later events, which wait for its next turn. */
    public Bytes endOfTurn() {
        return TupleWriter.endOf(new TupleWriter().string(key).toBytes());
    }
}
