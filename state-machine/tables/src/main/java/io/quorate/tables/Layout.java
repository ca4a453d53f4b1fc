package io.quorate.tables;

import io.quorate.statemachine.app.ApplyContext;
import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.Shape;
import io.quorate.tables.codec.TupleCodec;
import io.quorate.tables.keys.MustHaltException;
import io.quorate.tables.migrations.Backfill;
import io.quorate.tables.migrations.Migration;
import io.quorate.tables.wire.Catalog;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.VersionSupport;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A schema as one of its versions stores it. It behaves as a build that knows no later version would. Immutable. */
final class Layout {
    private final Declarations declared;
    private final int version;
    private final Map<Table<?, ?>, StoredTable<?>> tables = new HashMap<>();
    private final Map<Outbox<?>, TupleCodec<?>> events = new HashMap<>();
    private final Map<String, Handler<?, ?>> handlers = new HashMap<>();
    private final List<Index<?>> indexes;
    private final Catalog catalog;
    private final Bytes head;

    /** @throws IllegalArgumentException if a class cannot be stored, or a part needs one that a later version adds */
    Layout(Declarations declared, int version) {
        this.declared = declared;
        this.version = version;
        this.indexes = declared.indexes().keySet().stream()
                .filter(index -> declared.hasIndex(index, version))
                .sorted(Comparator.comparing(Index::name))
                .toList();
        for (Handler.Declaration<?, ?> request : declared.requests()) {
            // A query may come before its version, and needs that version's codecs.
            Handler<?, ?> handler = new Handler<>(request, codecs(request.since()));
            handlers.put(handler.name(), handler);
        }
        List<Catalog.CommandInfo> commands = handlers.values().stream()
                .filter(handler -> !handler.kind().isQuery() && handler.since() <= version)
                .map(Handler::info)
                .toList();
        boolean timers = commands.stream().anyMatch(Catalog.CommandInfo::timer);
        List<Catalog.TableInfo> tableInfos = new ArrayList<>();
        declared.tables().forEach((table, since) -> {
            StoredTable<?> stored = bind(table, since, timers);
            tables.put(table, stored);
            if (stored.exists()) {
                Shape key = codecs(since).key(table.keyType).shape();
                tableInfos.add(
                        new Catalog.TableInfo(table.name(), key, stored.rows().shape()));
            }
        });
        List<Catalog.OutboxInfo> outboxInfos = new ArrayList<>();
        declared.outboxes().forEach((outbox, since) -> {
            if (since <= version) {
                TupleCodec<?> codec = codecs(since).of(outbox.eventType);
                events.put(outbox, codec);
                outboxInfos.add(new Catalog.OutboxInfo(outbox.name(), codec.shape()));
            }
        });
        List<Catalog.IndexInfo> indexInfos = indexes.stream().map(Index::info).toList();
        this.catalog = new Catalog(
                version,
                tableInfos,
                indexInfos,
                outboxInfos,
                commands,
                declared.importsSince() <= version,
                declared.optionsAt(version));
        this.head = StoredCatalog.headOf(catalog);
    }

    private Codecs codecs(int since) {
        return declared.codecs().at(Math.max(since, version));
    }

    @SuppressWarnings("unchecked") // An index or a backfill has the row type of its table.
    private <R extends Record> StoredTable<R> bind(Table<?, R> table, int since, boolean timers) {
        TupleCodec<R> rows = codecs(since).of(table.rowType);
        List<Index<R>> own = indexes.stream()
                .filter(index -> index.table == table)
                .map(index -> (Index<R>) index)
                .toList();
        checkFields(table, table.fields, rows, table.rowType);
        own.forEach(index -> checkFields(index, index.fields, rows, table.rowType));
        List<Backfill<R>> backfills = declared.backfills().stream()
                .filter(backfill -> backfill.table() == table && backfill.version() <= version)
                .map(backfill -> bind((Declarations.BackfillFunction<R>) backfill, own))
                .toList();
        return new StoredTable<>(table, rows, own, since <= version, timers, backfills);
    }

    private <R extends Record> Backfill<R> bind(Declarations.BackfillFunction<R> backfill, List<Index<R>> own) {
        Table<?, R> table = backfill.table();
        List<Backfill.Order<R>> orders = new ArrayList<>();
        orders.add(new Backfill.Order<>(table.toString(), row -> table.fields.keyOf(Bytes.EMPTY, row)));
        for (Index<R> index : own) {
            if (declared.indexes().get(index) < backfill.version()) {
                orders.add(new Backfill.Order<>(index.toString(), row -> index.fields.keyOf(Bytes.EMPTY, row)));
            }
        }
        TupleCodec<R> rows = declared.codecs().at(backfill.version()).of(table.rowType);
        return new Backfill<>(backfill.version(), backfill.function(), rows, orders);
    }

    private void checkFields(Object part, KeyFields<?> fields, TupleCodec<?> rows, Class<?> rowType) {
        declared.codecs().projection(rowType, fields.names()); // It rejects a nested record that gains a field.
        List<String> stored = ((Shape.RecordOf) rows.shape())
                .fields().stream().map(Shape.Field::name).toList();
        if (!stored.containsAll(fields.names())) {
            throw new IllegalArgumentException(part + " is ordered by " + fields.names() + ", but in version " + version
                    + " its rows have only " + stored);
        }
    }

    int version() {
        return version;
    }

    Catalog catalog() {
        return catalog;
    }

    /** @param option a constant of {@link Catalog}, which a schema must declare only below feature level 13 */
    boolean has(String option, ApplyContext entry) {
        return entry.featureLevel() >= VersionSupport.SERVICES
                || catalog.options().contains(option);
    }

    /** The value of {@code StoreKeys.HEAD} in a shard that has this catalog. */
    Bytes head() {
        return head;
    }

    /** The indexes of this version, by name. */
    List<Index<?>> indexes() {
        return indexes;
    }

    boolean isRow(Class<?> record) {
        return tables.keySet().stream().anyMatch(table -> table.rowType == record);
    }

    /** The tables that have a backfill up to this version, by name. */
    List<StoredTable<?>> backfilled() {
        return tables.values().stream()
                .filter(stored -> !stored.backfills().isEmpty())
                .sorted(Comparator.comparing(stored -> stored.table().name()))
                .toList();
    }

    Migration migration() {
        return new Migration(
                version,
                backfilled().stream().map(StoredTable::rewrites).toList(),
                indexes.stream().map(index -> build(index)).toList());
    }

    private <R extends Record> Migration.Build build(Index<R> index) {
        StoredTable<R> stored = table(index.table);
        return new Migration.Build(
                index.info(),
                index.entries,
                (transaction, row) -> stored.addToIndex(transaction, index, row.key(), row.row()));
    }

    boolean has(Index<?> index) {
        if (!declared.indexes().containsKey(index)) {
            throw undeclared(index);
        }
        return declared.hasIndex(index, version);
    }

    @SuppressWarnings("unchecked") // bind has made it for this table.
    <R extends Record> StoredTable<R> table(Table<?, R> table) {
        StoredTable<R> stored = (StoredTable<R>) tables.get(table);
        if (stored == null) {
            throw undeclared(table);
        }
        return stored;
    }

    StoredTable<?> table(String name) {
        return tables.values().stream()
                .filter(stored -> stored.exists() && stored.table().name().equals(name))
                .findAny()
                .orElseThrow(() -> unknown("table", name));
    }

    @SuppressWarnings("unchecked") // The constructor has made it for this outbox.
    <E extends Record> TupleCodec<E> events(Outbox<E> outbox) {
        if (!events.containsKey(outbox)) {
            throw declared.outboxes().containsKey(outbox) ? lacks(outbox) : undeclared(outbox);
        }
        return (TupleCodec<E>) events.get(outbox);
    }

    Optional<Outbox<?>> outbox(String name) {
        return events.keySet().stream()
                .filter(outbox -> outbox.name().equals(name))
                .findAny();
    }

    /** Those of all versions. */
    Set<String> requestNames() {
        return Set.copyOf(handlers.keySet());
    }

    Handler<?, ?> handler(Request<?> request) {
        Handler<?, ?> handler = handlers.get(request.getClass().getSimpleName());
        if (handler == null || handler.type() != request.getClass()) {
            throw new IllegalArgumentException(
                    request.getClass().getName() + " is not a request of the schema " + declared.name());
        }
        return handler;
    }

    /** Finds a command or a timer. What else the name may be must not show, because older builds do not know that. */
    Handler<?, ?> command(String name) {
        return findCommand(name).orElseThrow(() -> unknown("command", name));
    }

    Optional<Handler<?, ?>> findCommand(String name) {
        return Optional.<Handler<?, ?>>ofNullable(handlers.get(name))
                .filter(handler -> !handler.kind().isQuery() && handler.since() <= version);
    }

    Optional<Handler<?, ?>> findRequest(String name) {
        return Optional.ofNullable(handlers.get(name));
    }

    Handler<?, ?> query(String name) {
        Handler<?, ?> handler = handlers.get(name);
        if (handler == null || !handler.kind().isQuery()) {
            throw unknown("query", name);
        }
        return handler;
    }

    CodecException unknown(String kind, String name) {
        return new CodecException("version " + version + " has no " + kind + " " + CodecException.quote(name));
    }

    IllegalStateException lacks(Object part) {
        return new MustHaltException(
                "a handler has used " + part + ", which version " + version + " does not have; check version() first");
    }

    private IllegalStateException undeclared(Object part) {
        return new IllegalStateException(part + " was not added to the schema " + declared.name());
    }
}
