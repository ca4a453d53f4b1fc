package io.quorate.tables;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.tables.codec.Shape;
import io.quorate.tables.indexes.IndexEntries;
import io.quorate.tables.keys.StoreKeys;
import io.quorate.tables.migrations.Migration;
import io.quorate.tables.outbox.StoredOutbox;
import io.quorate.tables.wire.Catalog;
import io.quorate.tables.wire.Catalog.CommandInfo;
import io.quorate.tables.wire.Catalog.IndexInfo;
import io.quorate.tables.wire.Catalog.OutboxInfo;
import io.quorate.tables.wire.Catalog.TableInfo;
import io.quorate.tables.wire.Reserved;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Lets a build redeclare the version that a shard has stored, if it can still read the shard's data. Only {@code quorate dev} allows that, and
 * no setting of a node does. It is safe only where a shard has one replica and never applies an entry twice, because replicas with different
 * builds would store different catalogs.
 */
public final class SchemaEdits {
    /** It acknowledges nothing, and is valid only where edits are allowed. Like every command, it first stores the build's catalog. */
    private static final Reserved ADOPTION = new Reserved.Acknowledge("", List.of());

    /**
     * How a build differs from the catalog that a shard has stored for the same version.
     *
     * @param conflicts why the build cannot read the shard's data; empty if it can
     */
    public record Comparison(List<String> differences, List<String> conflicts) {}

    private SchemaEdits() {}

    /** Allows edits for all instances that share the application's schema. */
    public static void allow(TableApplication application) {
        for (int version = 1; version <= application.version(); version++) {
            application.schema.layout(version).editable = true;
        }
    }

    /** Compares an application with a shard. It finds nothing if the shard has no catalog, or one of a later version. */
    public static Comparison compare(TableApplication application, StateView view) {
        return StoredCatalog.stored(view)
                .filter(stored -> stored.version() <= application.version())
                .map(stored -> {
                    Catalog own = application.schema.layout(stored.version()).catalog();
                    return new Comparison(own.differencesFrom(stored), conflicts(stored, own, view));
                })
                .orElse(new Comparison(List.of(), List.of()));
    }

    /** Returns the command after which a shard has the catalog and the indexes of its build. */
    public static Bytes adoption() {
        return ADOPTION.encode();
    }

    static boolean isAdoption(Layout layout, Reserved command) {
        return layout.editable && command.equals(ADOPTION);
    }

    /** Shows the indexes of an edit as being built until the shard has applied a command, so that no query takes them for empty. */
    static StateView forQueries(Layout layout, StateView view) {
        if (!layout.editable || view.get(StoreKeys.HEAD).orElse(layout.head()).equals(layout.head())) {
            return view;
        }
        List<IndexInfo> built = StoredCatalog.stored(view).orElseThrow().indexes();
        return new Unbuilt(
                view,
                layout.catalog().indexes().stream()
                        .filter(index -> !built.contains(index))
                        .map(index -> StoreKeys.unready(index.name()))
                        .toList());
    }

    private record Unbuilt(StateView stored, List<Bytes> marks) implements StateView {
        @Override
        public Optional<Bytes> get(Bytes key) {
            return marks.contains(key) ? Optional.of(Bytes.EMPTY) : stored.get(key);
        }

        @Override
        public void scan(Bytes from, Optional<Bytes> to, Visitor visitor) {
            stored.scan(from, to, visitor);
        }

        @Override
        public boolean owns(Bytes routingKey) {
            return stored.owns(routingKey);
        }
    }

    /** An empty table or outbox may change in any way. The view does not show whether a timer is pending, so each counts as such. */
    static List<String> conflicts(Catalog stored, Catalog own, StateView view) {
        List<String> found = new ArrayList<>();
        for (TableInfo table : stored.tables()) {
            conflict(table, own)
                    .filter(_ -> StoreKeys.hasAtLeast(view, StoreKeys.prefix(StoreKeys.ROWS, table.storedName()), 1))
                    .ifPresent(why -> found.add("table " + table.name() + " has rows, and " + why));
        }
        for (OutboxInfo outbox : stored.outboxes()) {
            Optional<Shape> event = own.outboxes().stream()
                    .filter(now -> now.name().equals(outbox.name()))
                    .map(OutboxInfo::event)
                    .findAny();
            conflict(outbox.event(), event)
                    .filter(_ -> StoredOutbox.named(outbox.name()).hasEvents(view))
                    .ifPresent(why -> found.add("outbox " + outbox.name() + " has events, and " + why));
        }
        for (CommandInfo command : stored.commands()) {
            Optional<Shape> request = own.commands().stream()
                    .filter(now -> now.loggedName().equals(command.loggedName()))
                    .filter(now -> now.timer() == command.timer() && now.message() == command.message())
                    .map(CommandInfo::request)
                    .findAny();
            conflict(command.request(), request)
                    .filter(_ -> command.timer() || command.message())
                    .ifPresent(why -> found.add(command.name() + " may be pending, and " + why));
        }
        if (!backfills(stored).equals(backfills(own))) {
            found.add("a backfill of a version that has run was added or removed");
        }
        return found;
    }

    private static Optional<String> conflict(TableInfo stored, Catalog own) {
        Optional<TableInfo> now = own.tables().stream()
                .filter(table -> table.storedName().equals(stored.storedName()))
                .findAny();
        return now.filter(table -> !table.key().equals(stored.key()))
                .map(_ -> "its key has changed")
                .or(() -> conflict(stored.row(), now.map(TableInfo::row)));
    }

    private static Optional<String> conflict(Shape stored, Optional<Shape> own) {
        return own.isPresent() ? own.get().conflictWith(stored) : Optional.of("it was removed or renamed");
    }

    private static List<String> backfills(Catalog catalog) {
        return catalog.options().stream()
                .filter(Declarations.BackfillFunction::isOption)
                .toList();
    }

    /** Gives the state the indexes of a layout of the stored version. It builds them at once, since no migration follows an edit. */
    static void rebuildIndexes(Catalog stored, Layout own, StateTransaction transaction) {
        List<IndexInfo> wanted = own.catalog().indexes();
        stored.indexes().stream()
                .filter(index -> !wanted.contains(index))
                .forEach(index -> new IndexEntries(index.name(), index.unique()).drop(transaction));
        wanted.stream()
                .filter(index -> !stored.indexes().contains(index))
                .forEach(index -> transaction.put(
                        StoreKeys.unready(index.name()),
                        own.table(index.table()).table().prefix));
        Migration migration = own.migration();
        boolean more = true;
        while (more) {
            more = migration.step(transaction).isPresent();
        }
    }
}
