package io.quorate.tables;

import io.quorate.tables.codec.Codecs;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * All that a {@link Schema.Builder} has collected. The maps give the version that added each part.
 *
 * @param codecs knows the version of each added field
 * @param dropped the version that dropped an index
 * @param importsSince the first version that accepts imports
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
        Map<String, Integer> options,
        PartChanges changes) {

    record BackfillFunction<R extends Record>(Table<?, R> table, int version, UnaryOperator<R> function) {
        /** Its name among the options of the catalog. */
        String option() {
            return table + ": version(" + version + ").backfill";
        }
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
