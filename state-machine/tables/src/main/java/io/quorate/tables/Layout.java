package io.quorate.tables;

import io.quorate.statemachine.app.ApplyContext;
import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.Shape;
import io.quorate.tables.codec.TupleCodec;
import io.quorate.tables.keys.MustHaltException;
import io.quorate.tables.migrations.Backfill;
import io.quorate.tables.migrations.Migration;
import io.quorate.tables.wire.CallQuery;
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
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** A schema as one of its versions stores it. It behaves as a build that knows no later version would. Thread-safe. */
final class Layout {
    private final Declarations declared;
    private final int version;
    private final Map<Table<?, ?>, StoredTable<?>> tables = new HashMap<>();
    private final Map<Outbox<?>, TupleCodec<?>> events = new HashMap<>();
    private final Map<String, Handler<?, ?>> handlers = new HashMap<>();
    private final Map<Class<?>, Handler<?, ?>> byClass = new HashMap<>();
    private final Map<String, StoredTable<?>> tablesByName = new HashMap<>();
    private final List<Index<?>> indexes;
    private final DeclaredOutboxes outboxes;
    private final Catalogs catalogs;
    private final Catalog catalog;
    private final Bytes head;
    private final Map<Handler<?, ?>, CallQuery.Prepared> descriptions = new ConcurrentHashMap<>();

    /** Only {@link SchemaEdits#allow} sets it, before a replica uses the schema. */
    volatile boolean editable;

    /** @throws IllegalArgumentException if a class cannot be stored, or a part needs one that a later version adds */
    Layout(Declarations declared, int version) {
        this.declared = declared;
        this.version = version;
        this.indexes = declared.indexes().keySet().stream()
                .filter(index -> declared.hasIndex(index, version))
                .sorted(Comparator.comparing(Index::name))
                .toList();
        for (Handler.Declaration<?, ?> request : declared.requests()) {
            Handler<?, ?> handler = new Handler<>(request, declared, version);
            handlers.put(handler.name(), handler);
            byClass.put(handler.type(), handler);
        }
        // A dropped timer counts, because one may still be pending.
        boolean timers = handlers.values().stream()
                .anyMatch(handler -> handler.kind() == Handler.Kind.TIMER && handler.since() <= version);
        declared.tables().forEach((table, since) -> {
            if (!isDropped(table)) {
                StoredTable<?> stored = bind(table, since, timers);
                tables.put(table, stored);
                declared.changes().namesUpTo(table, version).forEach(name -> tablesByName.put(name, stored));
            }
        });
        declared.outboxes().forEach((outbox, since) -> {
            if (since <= version) {
                events.put(outbox, codecs(since).of(outbox.eventType));
            }
        });
        this.outboxes = new DeclaredOutboxes(declared, this);
        this.catalogs = Catalogs.of(declared, version);
        this.catalog = catalogs.stored();
        this.head = StoredCatalog.headOf(catalog);
    }

    /** Remembers what all calls of one of the newest handlers share at this version. */
    CallQuery.Prepared description(Handler<?, ?> newest, Function<Handler<?, ?>, CallQuery.Prepared> describe) {
        return descriptions.computeIfAbsent(newest, describe);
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
        checkFields(table, table.fields, since, table.rowType);
        own.forEach(index -> checkFields(index, index.fields, since, table.rowType));
        List<Backfill<R>> backfills = declared.backfills().stream()
                .filter(backfill -> backfill.table() == table && backfill.version() <= version)
                .map(backfill -> bind((Declarations.BackfillFunction<R>) backfill, own))
                .toList();
        Codecs codecs = codecs(since);
        String name = declared.changes().nameAt(table, version);
        return new StoredTable<>(
                table,
                name,
                codecs,
                codecs.key(table.keyType),
                rows,
                own,
                since <= version,
                timers,
                backfills,
                declared.capturesOf(table, version));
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

    private void checkFields(Object part, KeyFields<?> fields, int since, Class<?> rowType) {
        declared.codecs().projection(rowType, fields.names()); // It rejects a nested record that gains a field.
        List<String> stored = ((Shape.RecordOf)
                        codecs(since).namedAt(Integer.MAX_VALUE).of(rowType).shape())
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

    DeclaredOutboxes outboxes() {
        return outboxes;
    }

    Catalogs catalogs() {
        return catalogs;
    }

    /** @param part a table, an outbox or the class of a command */
    boolean isDropped(Object part) {
        return declared.changes().isDropped(part, version);
    }

    /** @throws DroppedPartException if {@link #isDropped} */
    void checkNotDropped(Object part) {
        if (isDropped(part)) {
            String name = part instanceof Table<?, ?> table
                    ? "table " + declared.changes().nameAt(table, version)
                    : part instanceof Class<?> type
                            ? "command " + byClass.get(type).shownName()
                            : part.toString();
            throw new DroppedPartException(name, version);
        }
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
                catalog.tables().stream().map(Catalog.TableInfo::storedName).toList(),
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
            checkNotDropped(table);
            throw undeclared(table);
        }
        return stored;
    }

    /** Finds a table by any name that it has had up to this version. */
    StoredTable<?> table(String name) {
        return Optional.<StoredTable<?>>ofNullable(tablesByName.get(name))
                .filter(StoredTable::exists)
                .orElseThrow(() -> unknown("table", name));
    }

    @SuppressWarnings("unchecked") // The constructor has made it for this outbox.
    <E extends Record> TupleCodec<E> events(Outbox<E> outbox) {
        if (!events.containsKey(outbox)) {
            throw declared.outboxes().containsKey(outbox) ? lacks(outbox) : undeclared(outbox);
        }
        return (TupleCodec<E>) events.get(outbox);
    }

    /** Returns the shape of an outbox's events with the first names of their fields. */
    Shape firstShape(Outbox<?> outbox) {
        events(outbox); // It fails if the version lacks the outbox.
        return codecs(version)
                .namedAt(PartChanges.FIRST_NAMES)
                .of(outbox.eventType)
                .shape();
    }

    /** Also finds a dropped outbox, whose last events must still be delivered. */
    Optional<Outbox<?>> outbox(String name) {
        return events.keySet().stream()
                .filter(outbox -> outbox.name().equals(name))
                .findAny();
    }

    /** The first names of the requests of all versions. */
    Set<String> requestNames() {
        return Set.copyOf(handlers.keySet());
    }

    boolean declares(Request<?> request) {
        return byClass.containsKey(request.getClass());
    }

    Handler<?, ?> handler(Request<?> request) {
        Handler<?, ?> handler = byClass.get(request.getClass());
        if (handler == null) {
            throw new IllegalArgumentException(
                    request.getClass().getName() + " is not a request of the schema " + declared.name());
        }
        return handler;
    }

    /** Finds a command or a timer by its first name, even a dropped one. What else the name may be must not show, because older builds do not know that. */
    Handler<?, ?> command(String name) {
        return findCommand(name).orElseThrow(() -> unknown("command", name));
    }

    /** Finds a command that a client, or else a timer, may append as an entry of its own. */
    Handler<?, ?> loggable(String name, boolean fromTimer) {
        Handler<?, ?> handler = command(name);
        if (handler.kind() == Handler.Kind.TIMER && !fromTimer) {
            throw new CodecException("only a timer may send " + handler.shownName());
        } else if (handler.kind() == Handler.Kind.MESSAGE) {
            throw new CodecException("only a handler may send " + handler.shownName());
        } else if (!fromTimer && isDropped(handler.type())) {
            throw new CodecException("version " + version + " has dropped the command " + handler.shownName());
        }
        return handler;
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
