package io.quorate.tables;

import io.quorate.tables.codec.Codecs;
import io.quorate.tables.outbox.StoredOutbox;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * All that a {@link Schema.Builder} has collected. The maps give the version that added each part.
 *
 * @param codecs knows the version of each added field
 * @param dropped the version that dropped an index
 * @param importsSince the first version that accepts imports
 * @param limits in the order of their versions
 * @param options the first version of each of the catalog's options
 * @param changes the renames and drops of tables, outboxes and requests
 */
record Declarations(
        String name,
        Codecs codecs,
        Map<Table<?, ?>, Integer> tables,
        Map<Index<?>, Integer> indexes,
        Map<Index<?>, Integer> dropped,
        Map<Outbox<?>, Integer> outboxes,
        List<Handler.Declaration<?, ?>> requests,
        int importsSince,
        List<BackfillFunction<?>> backfills,
        List<OutboxLimit> limits,
        Map<String, Integer> options,
        PartChanges changes) {

    record BackfillFunction<R extends Record>(Table<?, R> table, int version, UnaryOperator<R> function) {
        private static final String SUFFIX = ".backfill";

        /** Its name among the options of the catalog. */
        String option() {
            return table + ": version(" + version + ")" + SUFFIX;
        }

        static boolean isOption(String option) {
            return option.endsWith(SUFFIX);
        }
    }

    record OutboxLimit(Outbox<?> outbox, int version, StoredOutbox.Limit limit) {
        /** Its name among the options of the catalog. */
        String option() {
            return outbox + ", " + limit.events() + " events, " + limit.bytes() + " bytes: version(" + version
                    + ").limitOutbox";
        }
    }

    StoredOutbox.Limit limitOf(Outbox<?> outbox, int version) {
        return limits.reversed().stream()
                .filter(it -> it.outbox().equals(outbox) && it.version() <= version)
                .map(OutboxLimit::limit)
                .findFirst()
                .orElse(StoredOutbox.Limit.DEFAULT);
    }

    /** Returns the names of the outboxes that get a table's changes in a version. */
    List<String> capturesOf(Table<?, ?> table, int version) {
        return outboxes.keySet().stream()
                .filter(outbox -> outbox.table.equals(Optional.of(table)))
                .filter(outbox -> outboxes.get(outbox) <= version && !changes.isDropped(outbox, version))
                .map(Outbox::name)
                .sorted()
                .toList();
    }

    Declarations lenient() {
        return new Declarations(
                name,
                codecs.lenient(),
                tables,
                indexes,
                dropped,
                outboxes,
                requests,
                importsSince,
                backfills,
                limits,
                options,
                changes);
    }

    /** Whether anything was renamed, or anything but an index dropped, up to a version. */
    boolean hasChangesUpTo(int version) {
        return codecs.hasRenamesUpTo(version)
                || changes.renames().stream().anyMatch(rename -> rename.version() <= version)
                || changes.drops().values().stream().anyMatch(dropped -> dropped <= version);
    }

    boolean hasIndex(Index<?> index, int version) {
        return indexes.get(index) <= version && version < dropped.getOrDefault(index, Integer.MAX_VALUE);
    }

    List<String> optionsAt(int version) {
        return options.keySet().stream()
                .filter(option -> options.get(option) <= version)
                .toList();
    }
}
