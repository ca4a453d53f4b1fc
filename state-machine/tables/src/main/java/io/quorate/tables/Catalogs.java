package io.quorate.tables;

import io.quorate.statemachine.app.StateView;
import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.Shape;
import io.quorate.tables.outbox.StoredOutbox;
import io.quorate.tables.wire.Catalog;
import io.quorate.tables.wire.Reserved.Description;
import io.quorate.tables.wire.Reserved.UnreadyIndex;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The catalogs of one version. They are equal unless the schema has renamed or dropped something by then.
 *
 * @param stored has the version's names, and nothing that was dropped
 * @param forClients has the first names, on which clients of all builds agree. It keeps dropped outboxes and commands
 * @param forTools has the version's names, and keeps the same, so that old log entries and late events can be shown
 */
record Catalogs(Catalog stored, Catalog forClients, Catalog forTools) {

    /** @throws IllegalArgumentException if a class cannot be stored, or a key's field was not renamed with its row's */
    static Catalogs of(Declarations declared, int version) {
        Predicate<Object> live = part -> !declared.changes().isDropped(part, version);
        Predicate<Object> known = live.or(part -> !(part instanceof Table));
        Catalog stored = new Maker(declared, version, version, live).catalog();
        if (!declared.hasChangesUpTo(version)) {
            return new Catalogs(stored, stored, stored);
        }
        return new Catalogs(
                stored,
                new Maker(declared, version, PartChanges.FIRST_NAMES, known).catalog(),
                new Maker(declared, version, version, known).catalog());
    }

    /** Shows a dropped outbox to tools only while it has events. */
    Description describe(List<UnreadyIndex> unready, StateView view) {
        Set<String> live =
                stored.outboxes().stream().map(Catalog.OutboxInfo::name).collect(Collectors.toSet());
        Catalog shown = forTools.withOutboxes(outbox -> live.contains(outbox.name())
                || StoredOutbox.named(outbox.name()).hasEvents(view));
        return new Description(forClients, unready, Optional.of(shown).filter(it -> !it.equals(forClients)));
    }

    /** @param names the version whose names the catalog has */
    private record Maker(Declarations declared, int version, int names, Predicate<Object> listed) {
        Catalog catalog() {
            return new Catalog(
                    version,
                    declared.tables().keySet().stream()
                            .filter(table -> declared.tables().get(table) <= version && listed.test(table))
                            .map(this::table)
                            .toList(),
                    declared.indexes().keySet().stream()
                            .filter(index -> declared.hasIndex(index, version))
                            .map(this::index)
                            .toList(),
                    declared.outboxes().keySet().stream()
                            .filter(outbox -> declared.outboxes().get(outbox) <= version && listed.test(outbox))
                            .map(outbox -> new Catalog.OutboxInfo(
                                    outbox.name(), codecs().of(outbox.eventType).shape()))
                            .toList(),
                    declared.requests().stream()
                            .filter(it -> !it.kind().isQuery() && it.since() <= version && listed.test(it.type()))
                            .map(this::command)
                            .toList(),
                    declared.importsSince() <= version,
                    declared.optionsAt(version));
        }

        private Codecs codecs() {
            return declared.codecs().at(version).namedAt(names);
        }

        private Catalog.TableInfo table(Table<?, ?> table) {
            Shape.RecordOf key = (Shape.RecordOf) codecs().key(table.keyType).shape();
            List<String> inKey = key.fields().stream().map(Shape.Field::name).toList();
            List<String> inRow = codecs().namesOf(table.rowType, table.fields.names());
            if (!inKey.equals(inRow)) {
                throw new IllegalArgumentException(
                        "in version " + version + ", the key of " + table + " has the fields "
                                + inKey + ", which its row calls " + inRow + "; rename a field in both "
                                + table.keyType.getSimpleName() + " and " + table.rowType.getSimpleName());
            }
            String name = declared.changes().nameAt(table, names);
            return new Catalog.TableInfo(name, key, codecs().of(table.rowType).shape(), unless(name, table.name()));
        }

        private Catalog.IndexInfo index(Index<?> index) {
            return new Catalog.IndexInfo(
                    index.name(),
                    declared.changes().nameAt(index.table, names),
                    codecs().namesOf(index.table.rowType, index.fields.names()),
                    index.unique);
        }

        private Catalog.CommandInfo command(Handler.Declaration<?, ?> request) {
            Class<?> type = request.type();
            String name = declared.changes().nameAt(type, names);
            return new Catalog.CommandInfo(
                    name,
                    codecs().of(type).shape(),
                    codecs().of(Codecs.typeArgument(type, Request.class)).shape(),
                    request.kind() == Handler.Kind.TIMER,
                    request.kind() == Handler.Kind.MESSAGE,
                    unless(name, declared.changes().nameAt(type, PartChanges.FIRST_NAMES)));
        }

        private static Optional<String> unless(String name, String first) {
            return name.equals(first) ? Optional.empty() : Optional.of(first);
        }
    }
}
