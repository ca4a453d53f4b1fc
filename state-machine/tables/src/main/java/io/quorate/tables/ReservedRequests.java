package io.quorate.tables;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.keys.Revisions;
import io.quorate.tables.keys.Span;
import io.quorate.tables.keys.StoreKeys;
import io.quorate.tables.outbox.Outboxes;
import io.quorate.tables.outbox.StoredOutbox;
import io.quorate.tables.wire.EventKey;
import io.quorate.tables.wire.OutboxRequests;
import io.quorate.tables.wire.Reserved;
import io.quorate.tables.wire.Reserved.Description;
import io.quorate.tables.wire.Reserved.Inserted;
import io.quorate.tables.wire.Reserved.Problem;
import io.quorate.tables.wire.Reserved.RawPage;
import io.quorate.tables.wire.RoutingKeys;
import io.quorate.tables.wire.StoredEvent;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Answers the {@link Reserved} requests. Each method throws {@link CodecException} or {@link Refusal} for a bad one. */
final class ReservedRequests {
    private ReservedRequests() {}

    static Bytes query(Layout layout, Reserved query, StateView view, EmitTimes times) {
        if (query instanceof Reserved.Describe) {
            return Description.CODEC.encode(layout.catalogs()
                    .describe(
                            layout.indexes().stream()
                                    .flatMap(index -> index.entries.unready(view).stream())
                                    .toList(),
                            view));
        } else if (query instanceof Reserved.CountEvents) {
            return Reserved.Pending.CODEC.encode(new Reserved.Pending(Backlogs.of(layout, view, times)));
        } else if (query instanceof Reserved.Place place) {
            return Reserved.Placed.CODEC.encode(place(layout.table(place.table()), place.rows()));
        } else if (query instanceof Reserved.ReadRows read) {
            Bytes prefix = layout.table(read.table()).table().prefix;
            Bytes start = StoreKeys.join(prefix, read.keyPrefix());
            return page(
                    Span.of(prefix, 0).between(start, TupleWriter.endOf(start)),
                    read.after(),
                    read.limit(),
                    view,
                    row -> row);
        } else if (query instanceof Reserved.ReadEvents read) {
            // A relay may be deployed before the version that adds its outbox.
            Bytes prefix = StoreKeys.prefix(StoreKeys.EVENTS, read.outbox());
            return page(
                    Span.of(prefix, 0),
                    read.after(),
                    OutboxRequests.MAX_EVENTS,
                    view,
                    stored -> StoredEvent.decode(stored).value());
        }
        throw new CodecException("a reserved command was sent as a query");
    }

    private static Bytes page(Span span, Optional<Bytes> after, int limit, StateView view, UnaryOperator<Bytes> shown) {
        Optional<Bytes> key = after.map(tail -> StoreKeys.join(span.prefix(), tail));
        if (key.isPresent() && !span.contains(key.get())) {
            throw new CodecException("the key to continue after is outside the range");
        }
        return RawPage.CODEC.encode(key.map(span::after)
                .orElse(span)
                .page(view, Cursors.checkedLimit(limit), (any, row) -> shown.apply(row)));
    }

    static void validate(Layout layout, Reserved command) {
        if (SchemaEdits.isAdoption(layout, command)) {
            return;
        }
        if (command instanceof Reserved.Insert insert) {
            checkImports(layout, insert.table());
        } else if (command instanceof Reserved.InsertPart part) {
            checkImports(layout, part.table());
        } else if (command instanceof Reserved.Acknowledge done) {
            layout.outbox(done.outbox()).orElseThrow(() -> layout.unknown("outbox", done.outbox()));
        } else {
            throw new CodecException("a reserved query was sent as a command");
        }
    }

    private static void checkImports(Layout layout, String table) {
        if (!layout.catalog().imports()) {
            throw new CodecException("version " + layout.version()
                    + " of the schema accepts no imports; a new version can add allowImports()");
        }
        layout.table(table);
    }

    /** @param command has passed {@link #validate} */
    static Bytes apply(Reserved command, LogEntry entry, Emitting changes) {
        Layout layout = changes.layout();
        StateTransaction transaction = changes.transaction();
        if (SchemaEdits.isAdoption(layout, command)) {
            return Bytes.EMPTY;
        } else if (command instanceof Reserved.Acknowledge done
                && changes.emitter().isBounded()) {
            List<EventKey> events = done.keys().stream()
                    .flatMap(key -> EventKey.tryDecode(key).stream())
                    .toList();
            return apply(
                    new OutboxRequests.Settle(done.outbox(), 0, OutboxRequests.Verdict.DONE, events, ""),
                    entry,
                    changes);
        } else if (command instanceof Reserved.Acknowledge done) {
            Bytes prefix = layout.outbox(done.outbox()).orElseThrow().prefix;
            done.keys().forEach(key -> transaction.delete(StoreKeys.join(prefix, key)));
            return Bytes.EMPTY;
        }
        Reserved.Insert insert =
                command instanceof Reserved.InsertPart part ? gather(part, transaction) : (Reserved.Insert) command;
        Revisions.beforeImport(layout.catalog(), entry, transaction);
        return Inserted.CODEC.encode(insert(layout.table(insert.table()), insert.rows(), changes));
    }

    static void validate(Layout layout, OutboxRequests.Request command) {
        Outbox<?> outbox =
                layout.outbox(command.outbox()).orElseThrow(() -> layout.unknown("outbox", command.outbox()));
        Outboxes.validate(layout.outboxes().of(outbox), outbox.table.isPresent(), command);
    }

    /** @param command has passed {@link #validate(Layout, OutboxRequests.Request)} */
    static Bytes apply(OutboxRequests.Request command, LogEntry entry, Emitting changes) {
        StoredOutbox outbox = changes.layout().outboxes().find(command.outbox()).orElseThrow();
        return Outboxes.apply(outbox, command, entry, changes.emitter(), changes.transaction());
    }

    /** Keeps a part, and returns no row until the last one. The first part drops what an interrupted import has left. */
    private static Reserved.Insert gather(Reserved.InsertPart part, StateTransaction transaction) {
        Bytes prefix =
                new TupleWriter().integer(0).string("import").uuid(part.row()).toBytes();
        List<Bytes> keys = new ArrayList<>();
        TupleWriter row = new TupleWriter();
        if (part.position() == 0 || part.last()) {
            transaction.scanPrefix(prefix, (key, value) -> {
                if (part.position() > 0) {
                    row.raw(value);
                }
                return keys.add(key);
            });
            keys.forEach(transaction::delete);
        }
        if (!part.last()) {
            transaction.put(
                    new TupleWriter().raw(prefix).integer(part.position()).toBytes(), part.part());
            return new Reserved.Insert(part.table(), List.of());
        }
        Bytes whole = row.raw(part.part()).toBytes();
        if (!Reserved.InsertPart.idOf(whole).equals(part.row())) {
            throw Refusal.of(Refusal.BAD_REQUEST, "parts of the row are missing, as when two imports send it at once");
        }
        return new Reserved.Insert(part.table(), List.of(whole));
    }

    private static <R extends Record> Reserved.Placed place(StoredTable<R> stored, List<Bytes> rows) {
        KeyFields<R> key = stored.table().fields;
        Map<Integer, Bytes> changed = new HashMap<>();
        for (int i = 0; i < rows.size(); i++) {
            try {
                Bytes routingKey =
                        RoutingKeys.of(key.keyOf(Bytes.EMPTY, stored.rows().decode(rows.get(i))), 0);
                if (!routingKey.equals(RoutingKeys.of(key.storedKeyOf(Bytes.EMPTY, rows.get(i)), 0))) {
                    changed.put(i, routingKey);
                }
            } catch (CodecException bad) {
                continue; // The insert will name the problem.
            }
        }
        return new Reserved.Placed(changed);
    }

    private static <R extends Record> Inserted insert(StoredTable<R> stored, List<Bytes> rows, Emitting changes) {
        StateTransaction transaction = changes.transaction();
        Table<?, R> table = stored.table();
        List<Integer> foreign = new ArrayList<>();
        int inserted = 0;
        int present = 0;
        Vacancy vacancy = new Vacancy(transaction, table.prefix);
        for (int i = 0; i < rows.size(); i++) {
            try {
                R row = stored.rows().decode(rows.get(i));
                Bytes value = stored.encode(row);
                Bytes key = table.fields.keyOf(table.prefix, row);
                if (!transaction.owns(RoutingKeys.of(key, table.prefix.length()))) {
                    foreign.add(i);
                } else if (vacancy.isTaken(key)) {
                    present++;
                } else {
                    changes.write(stored, key, () -> stored.put(transaction, key, row, value));
                    inserted++;
                }
            } catch (CodecException | Refusal bad) {
                return new Inserted(inserted, present, foreign, Optional.of(new Problem(i, Refusal.reasonOf(bad))));
            }
        }
        return new Inserted(inserted, present, foreign, Optional.empty());
    }
}
