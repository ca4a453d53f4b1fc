package io.quorate.tables.outbox;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.keys.Revisions;
import io.quorate.tables.wire.StoredEvent;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.TraceParent;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/** Adds the events of one command to their outboxes. They share a revision, and their positions rise across all outboxes. */
public final class Emitter {
    /** @param wasFull before the command, so that no command is refused halfway through its events */
    private record Seen(OutboxLoad load, boolean wasFull) {}

    private final LogEntry entry;
    private final StateTransaction transaction;
    private final LongSupplier commandRevision;
    private final boolean bounded;
    private final LongConsumer firstEvent;
    private final Map<String, Seen> outboxes = new HashMap<>();
    private Optional<TraceParent> trace = Optional.empty();
    private long revision;
    private int position;

    /**
     * @param bounded false while the shard must store what release 0.9 does
     * @param firstEvent gets the revision of the events
     */
    public Emitter(
            LogEntry entry,
            StateTransaction transaction,
            LongSupplier commandRevision,
            boolean bounded,
            LongConsumer firstEvent) {
        this.entry = entry;
        this.transaction = transaction;
        this.commandRevision = commandRevision;
        this.bounded = bounded;
        this.firstEvent = firstEvent;
    }

    public boolean isBounded() {
        return bounded;
    }

    /** Says why the outbox takes no event until some are consumed. */
    public Optional<String> shortage(StoredOutbox outbox) {
        return bounded && seen(outbox).wasFull()
                ? Optional.of("outbox " + outbox.name() + " has reached its limit of "
                        + outbox.limit().events() + " events or "
                        + outbox.limit().bytes()
                        + " bytes; see 'quorate status'")
                : Optional.empty();
    }

    private Seen seen(StoredOutbox outbox) {
        return outboxes.computeIfAbsent(outbox.name(), _ -> {
            OutboxLoad load = OutboxLoad.of(outbox, transaction);
            return new Seen(load, load.percent() >= 100);
        });
    }

    /** Returns the counts that {@link #add} changes and stores. */
    OutboxLoad load(StoredOutbox outbox) {
        return seen(outbox).load();
    }

    /** Stores an event, even if the outbox is full. */
    public void add(StoredOutbox outbox, String routingKey, Bytes event) {
        Bytes stored = trace.isEmpty()
                ? event
                : StoredEvent.decode(event).tracedBy(trace.get()).encode();
        if (position == 0) {
            revision = Revisions.ofEvents(commandRevision.getAsLong(), entry, transaction);
        }
        Bytes key = new TupleWriter()
                .raw(outbox.events())
                .string(routingKey)
                .integer(revision)
                .integer(position)
                .toBytes();
        transaction.put(key, stored);
        if (position++ == 0) {
            Revisions.emitted(revision, transaction);
            firstEvent.accept(revision);
        }
        if (bounded) {
            OutboxLoad load = load(outbox);
            load.added(revision, key, stored);
            load.store(transaction, entry.timestampMillis());
        }
    }

    /** Gives the events a trace. It must come from the entry, which has none below feature level 14. */
    public Emitter tracedBy(Optional<TraceParent> span) {
        trace = span;
        return this;
    }
}
