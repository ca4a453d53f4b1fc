package io.quorate.tables.outbox;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.wal.log.Bytes;
import java.util.Optional;

/**
 * The counts and the clock of one outbox, as a command changes them. They are stored as a tuple of these fields, unless all counts are zero and no
 * key needs the clock.
 */
public final class OutboxLoad {
    private final StoredOutbox outbox;

    /** The revision of the first counted event. Revisions rise, and earlier events are from before the shard counted. */
    private long countedFrom;

    private long events;
    private long bytes;
    private long setAside;
    private long setAsideBytes;

    /** The cluster time of the last command that has stored this. A query has no clock, and judges leases and pauses by this one. */
    private long clockMillis;

    private OutboxLoad(StoredOutbox outbox) {
        this.outbox = outbox;
    }

    public static OutboxLoad of(StoredOutbox outbox, StateView view) {
        OutboxLoad load = new OutboxLoad(outbox);
        Optional<Bytes> stored = view.get(outbox.loadKey());
        if (stored.isPresent()) {
            TupleReader in = new TupleReader(stored.get());
            load.countedFrom = in.integer();
            load.events = in.integer();
            load.bytes = in.integer();
            load.setAside = in.integer();
            load.setAsideBytes = in.integer();
            load.clockMillis = in.integer();
        }
        return load;
    }

    public long events() {
        return events;
    }

    public long setAside() {
        return setAside;
    }

    long clockMillis() {
        return clockMillis;
    }

    /** Returns how much of the nearer limit is used. It is 100 or more if the outbox is full. */
    public int percent() {
        return (int) Math.max(
                100 * (events + setAside) / outbox.limit().events(),
                100 * (bytes + setAsideBytes) / outbox.limit().bytes());
    }

    void added(long revision, Bytes key, Bytes value) {
        if (events++ == 0) {
            countedFrom = revision;
        }
        bytes += key.length() + value.length();
    }

    void removed(long revision, Bytes key, Bytes value) {
        if (events > 0 && revision >= countedFrom) {
            events--;
            bytes -= key.length() + value.length();
        }
    }

    /** @param sign 1 for a new row, and -1 for a deleted one */
    void countSetAside(int sign, Bytes key, Bytes value) {
        setAside += sign;
        setAsideBytes += (long) sign * (key.length() + value.length());
    }

    void store(StateTransaction transaction, long nowMillis) {
        transaction.put(
                outbox.loadKey(),
                new TupleWriter()
                        .integer(countedFrom)
                        .integer(events)
                        .integer(bytes)
                        .integer(setAside)
                        .integer(setAsideBytes)
                        .integer(nowMillis)
                        .toBytes());
    }

    /** Leaves no row for an empty outbox. If uncounted events remain, their consumer brings the clock back. */
    void storeUnlessEmpty(StateTransaction transaction, long nowMillis) {
        if (events == 0 && setAside == 0) {
            transaction.delete(outbox.loadKey());
        } else {
            store(transaction, nowMillis);
        }
    }
}
