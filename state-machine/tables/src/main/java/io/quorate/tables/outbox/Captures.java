package io.quorate.tables.outbox;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.TupleCodec;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.keys.StepRows;
import io.quorate.tables.keys.StoreKeys;
import io.quorate.tables.wire.EventKey;
import io.quorate.tables.wire.Reserved.RawRow;
import io.quorate.tables.wire.RoutingKeys;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Turns the rows of a captured table into events.
 *
 * <p>Invariant: a copy that has applied all events equals the table, unless rows or a reset are due. Each write emits its change in its own
 * transaction. A pass over the table emits each row as it is at that moment, after all earlier events of its routing key, so the pass and the
 * writes may overlap in any way. A consumer drives the pass in steps, which keeps a large table from filling its outbox.
 */
public final class Captures {
    /** A pass adds events only while the outbox is less full than this. */
    private static final int PASS_PERCENT = 5;

    // The constants of Change.Kind.
    private static final String INSERT = "INSERT";
    private static final String UPDATE = "UPDATE";
    private static final String DELETE = "DELETE";
    private static final String EXISTING = "EXISTING";
    private static final String RESET = "RESET";

    /**
     * @param renumbering the distance between revisions and LSNs when the consumer was last told to begin again. A restore, a recovery and a
     *     promotion change that distance, and a split and a switchover keep it
     * @param nextRow where the pass continues, if one is under way
     */
    private record State(long renumbering, Optional<Bytes> nextRow, boolean resetDue) {
        static final TupleCodec<State> CODEC = Codecs.NEWEST.of(State.class);

        static Bytes key(String outbox) {
            return new TupleWriter().integer(0).string("capture").string(outbox).toBytes();
        }

        static Optional<State> of(String outbox, StateView view) {
            return view.get(key(outbox)).map(CODEC::decode);
        }

        void store(String outbox, StateTransaction transaction) {
            transaction.put(key(outbox), CODEC.encode(this));
        }
    }

    private Captures() {}

    /**
     * Begins a pass if the capture is new, or if its table has got a backfill. It is called when the shard stores another catalog.
     *
     * @param isNew whether the former catalog lacks the capture. If an edit has removed it before, its copy has missed changes
     */
    public static void begin(StoredOutbox outbox, boolean isNew, boolean backfilled, StateTransaction transaction) {
        if (isNew) {
            requireReset(outbox.name(), transaction);
        }
        if (isNew || backfilled) {
            beginPass(outbox, transaction);
        }
    }

    static void beginPass(StoredOutbox outbox, StateTransaction transaction) {
        State old = State.of(outbox.name(), transaction).orElse(new State(0, Optional.empty(), false));
        Bytes rows = outbox.source().orElseThrow().rows();
        Optional<Bytes> first = Optional.of(rows).filter(_ -> StoreKeys.hasAtLeast(transaction, rows, 1));
        new State(old.renumbering(), first, old.resetDue()).store(outbox.name(), transaction);
    }

    /** Notes that rows have changed in a way that no event describes. */
    public static void requireReset(String outbox, StateTransaction transaction) {
        State.of(outbox, transaction)
                .filter(state -> !state.resetDue())
                .ifPresent(state -> new State(state.renumbering(), state.nextRow(), true).store(outbox, transaction));
    }

    /** Deletes the pending events of a routing key that a row has left. One that came after the reset would put the row back under that key. */
    public static void moved(String name, Bytes routingKey, StateTransaction transaction) {
        StoredOutbox outbox = StoredOutbox.named(name);
        OutboxLoad load = OutboxLoad.of(outbox, transaction);
        Bytes prefix =
                new TupleWriter().raw(outbox.events()).string(routingKey.utf8()).toBytes();
        Optional<Bytes> end = Optional.of(TupleWriter.endOf(prefix));
        long before = load.events();
        transaction.scan(prefix, end, (key, value) -> {
            load.removed(
                    EventKey.decode(StoreKeys.tail(key, outbox.events().length()))
                            .revision(),
                    key,
                    value);
            return true;
        });
        if (load.events() < before) {
            transaction.deleteRange(prefix, end);
            load.storeUnlessEmpty(transaction, load.clockMillis());
        }
    }

    /** Runs a write of one row, and emits its change unless the row stays equal. */
    public static void capture(
            List<StoredOutbox> outboxes, Bytes key, Emitter emitter, StateTransaction transaction, Runnable write) {
        StoredOutbox.Source table = outboxes.getFirst().source().orElseThrow();
        Optional<Bytes> before = transaction.get(key).map(table::computed);
        write.run();
        Optional<Bytes> after = transaction.get(key).map(table::computed);
        if (before.equals(after)) {
            return;
        }
        String routingKey = RoutingKeys.of(key, table.rows().length()).utf8();
        String kind = before.isEmpty() ? INSERT : after.isEmpty() ? DELETE : UPDATE;
        boolean tooLarge = kind.equals(UPDATE)
                && (long) before.get().length() + after.get().length() > StoredOutbox.MAX_EVENT_BYTES;
        Bytes change = change(routingKey, kind, tooLarge ? Optional.empty() : before, after);
        outboxes.forEach(outbox -> emitter.add(outbox, routingKey, change));
    }

    /** Writes the tuple of a {@code Change} without the application's classes. */
    private static Bytes change(String routingKey, String kind, Optional<Bytes> before, Optional<Bytes> after) {
        TupleWriter out = new TupleWriter().string(routingKey).string(kind);
        before.ifPresentOrElse(row -> nest(row, out), out::nil);
        after.ifPresentOrElse(row -> nest(row, out), out::nil);
        return out.toBytes();
    }

    /** A null is the only element whose bytes differ within a nested tuple. */
    private static void nest(Bytes fields, TupleWriter out) {
        out.begin();
        for (TupleReader in = new TupleReader(fields); in.hasNext(); ) {
            int start = in.position();
            if (in.nil()) {
                out.nil();
            } else {
                in.skip();
                out.raw(fields.slice(start, in.position() - start));
            }
        }
        out.end();
    }

    /** @param renumbering that of the shard's next entry, if the replica knows it */
    static boolean isDue(StoredOutbox outbox, OutboxLoad load, OptionalLong renumbering, StateView view) {
        return outbox.source().isPresent()
                && State.of(outbox.name(), view)
                        .filter(state -> state.resetDue()
                                || state.renumbering() != renumbering.orElse(state.renumbering())
                                || state.nextRow().isPresent() && load.percent() < PASS_PERCENT)
                        .isPresent();
    }

    /** Returns true if a pass is under way, even if it waits for room. */
    static boolean hasPass(StoredOutbox outbox, StateView view) {
        return outbox.source().isPresent()
                && State.of(outbox.name(), view).flatMap(State::nextRow).isPresent();
    }

    /** Emits a reset or the next rows of the pass. Returns false if neither was due. */
    static boolean step(StoredOutbox outbox, LogEntry entry, Emitter emitter, StateTransaction transaction) {
        long renumbering = transaction.revisionOf(entry) - entry.lsn().value();
        OutboxLoad load = emitter.load(outbox);
        if (!isDue(outbox, load, OptionalLong.of(renumbering), transaction)) {
            return false;
        }
        State state = State.of(outbox.name(), transaction).orElseThrow();
        if (state.resetDue() || state.renumbering() != renumbering) {
            emitter.add(
                    outbox,
                    StoredOutbox.RESET_KEY,
                    change(StoredOutbox.RESET_KEY, RESET, Optional.empty(), Optional.empty()));
            new State(renumbering, state.nextRow(), false).store(outbox.name(), transaction);
            return true;
        }
        StoredOutbox.Source table = outbox.source().orElseThrow();
        StepRows step = StepRows.read(transaction, state.nextRow().orElseThrow(), TupleWriter.endOf(table.rows()));
        Optional<Bytes> next = step.next();
        for (RawRow row : step.rows()) {
            if (load.percent() >= PASS_PERCENT) {
                next = Optional.of(row.key());
                break;
            }
            Bytes routingKey = RoutingKeys.of(row.key(), table.rows().length());
            if (transaction.owns(routingKey)) {
                emitRow(outbox, routingKey.utf8(), row.row(), emitter);
            }
        }
        new State(renumbering, next, false).store(outbox.name(), transaction);
        return true;
    }

    private static void emitRow(StoredOutbox outbox, String routingKey, Bytes stored, Emitter emitter) {
        Bytes fields = outbox.source().orElseThrow().computed(stored);
        emitter.add(outbox, routingKey, change(routingKey, EXISTING, Optional.empty(), Optional.of(fields)));
    }

    /** Emits the present row in place of a change that was set aside, because the copy may have later changes by now. */
    static void resend(
            StoredOutbox outbox, String routingKey, Bytes change, Emitter emitter, StateTransaction transaction) {
        // If a constructor has changed the routing key since, an event under the old one would not keep its order.
        Optional<Bytes> key = outbox.source()
                .flatMap(table -> table.rowOf(change)
                        .filter(it ->
                                RoutingKeys.of(it, table.rows().length()).utf8().equals(routingKey)));
        Optional<Bytes> row = key.flatMap(transaction::get);
        TupleReader in = new TupleReader(change);
        in.skip();
        if (key.isEmpty()) {
            requireReset(outbox.name(), transaction);
        } else if (row.isPresent()) {
            emitRow(outbox, routingKey, row.get(), emitter);
        } else if (in.string().equals(DELETE)) { // Otherwise the row's deletion has an event of its own.
            emitter.add(outbox, routingKey, change);
        }
    }

    /** Deletes all events, and makes a reset due. */
    static void reset(StoredOutbox outbox, StateTransaction transaction) {
        for (Bytes prefix : List.of(outbox.events(), outbox.holds(), outbox.setAside())) {
            transaction.deleteRange(prefix, Optional.of(TupleWriter.endOf(prefix)));
        }
        transaction.delete(outbox.loadKey());
        requireReset(outbox.name(), transaction);
    }
}
