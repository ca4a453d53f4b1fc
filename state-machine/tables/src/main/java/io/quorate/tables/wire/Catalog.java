package io.quorate.tables.wire;

import io.quorate.tables.codec.Shape;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Describes all that one apply version stores and logs. Queries are left out, because they are neither. The lists are sorted by name, so the
 * order of the declarations does not matter.
 *
 * @param imports whether {@link Reserved.Insert} is accepted
 * @param options the names of the builder's further methods that are in force. An empty list is not stored, so the catalogs of 0.7 keep their bytes
 */
public record Catalog(
        int version,
        List<TableInfo> tables,
        List<IndexInfo> indexes,
        List<OutboxInfo> outboxes,
        List<CommandInfo> commands,
        boolean imports,
        List<String> options) {
    /** The library's refusals of commands end with their codes. */
    public static final String REFUSAL_CODES = "refusalCodes";

    /** A handler's exception refuses its command. */
    public static final String REFUSE_ON_EXCEPTION = "refuseOnException";

    private interface Named {
        String name();
    }

    /**
     * Both shapes are those of records. The key's fields are fields of the row, and the first is the routing field.
     *
     * @param firstName present if the table was renamed
     */
    public record TableInfo(String name, Shape key, Shape row, Optional<String> firstName) implements Named {
        /** Returns the name in the keys, which a shard of any version knows. */
        public String storedName() {
            return firstName.orElse(name);
        }
    }

    /** An index on some fields of a table's rows. */
    public record IndexInfo(String name, String table, List<String> fields, boolean unique) implements Named {}

    /** An outbox, with the shape of its events. */
    public record OutboxInfo(String name, Shape event) implements Named {}

    /**
     * A command that clients send, or one that only a timer or only a handler sends.
     *
     * @param firstName present if the command was renamed
     */
    public record CommandInfo(
            String name, Shape request, Shape result, boolean timer, boolean message, Optional<String> firstName)
            implements Named {
        /** Returns the name with which its bytes begin. */
        public String loggedName() {
            return firstName.orElse(name);
        }
    }

    public Catalog {
        tables = sorted(tables);
        indexes = sorted(indexes);
        outboxes = sorted(outboxes);
        commands = sorted(commands);
        options = options.stream().sorted().toList();
    }

    public Catalog withOutboxes(Predicate<OutboxInfo> kept) {
        return new Catalog(
                version, tables, indexes, outboxes.stream().filter(kept).toList(), commands, imports, options);
    }

    private static <T extends Named> List<T> sorted(List<T> items) {
        return items.stream().sorted(Comparator.comparing(Named::name)).toList();
    }

    /** Describes each way in which this catalog, of a build, differs from the one that a shard has stored for the same version. */
    public List<String> differencesFrom(Catalog stored) {
        return Stream.of(
                        compare(
                                "table",
                                stored.tables,
                                tables,
                                (old, own) ->
                                        change("key", old.key, own.key).or(() -> change("row", old.row, own.row))),
                        compare("index", stored.indexes, indexes, (old, own) -> Optional.empty()),
                        compare(
                                "outbox",
                                stored.outboxes,
                                outboxes,
                                (old, own) -> change("event", old.event, own.event)),
                        compare(
                                "command",
                                stored.commands,
                                commands,
                                (old, own) -> change("request", old.request, own.request)
                                        .or(() -> change("result", old.result, own.result))),
                        Stream.of("allowImports() was added or removed").filter(text -> imports != stored.imports),
                        Stream.concat(options.stream(), stored.options.stream())
                                .filter(option -> options.contains(option) != stored.options.contains(option))
                                .map(option -> option + "() was added or removed"))
                .flatMap(differences -> differences)
                .toList();
    }

    private static <T extends Named> Stream<String> compare(
            String kind, List<T> stored, List<T> own, BiFunction<T, T, Optional<String>> explain) {
        Stream<String> changed = stored.stream()
                .filter(old -> !own.contains(old))
                .map(old -> kind + " " + old.name()
                        + named(own, old.name())
                                .map(now -> explain.apply(old, now).orElse(" was declared differently"))
                                .orElse(" was removed or renamed"));
        Stream<String> added = own.stream()
                .filter(now -> named(stored, now.name()).isEmpty())
                .map(now -> kind + " " + now.name() + " was added without a new version");
        return Stream.concat(changed, added);
    }

    private static <T extends Named> Optional<T> named(List<T> items, String name) {
        return items.stream().filter(item -> item.name().equals(name)).findAny();
    }

    private static Optional<String> change(String part, Shape stored, Shape own) {
        if (stored.equals(own)) {
            return Optional.empty();
        }
        return Optional.of(", in its " + part + ": "
                + own.conflictWith(stored).orElse("a field, constant or record was added without a new version"));
    }
}
