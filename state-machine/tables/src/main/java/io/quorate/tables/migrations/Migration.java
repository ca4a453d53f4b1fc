package io.quorate.tables.migrations;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.indexes.IndexEntries;
import io.quorate.tables.keys.StepRows;
import io.quorate.tables.keys.StoreKeys;
import io.quorate.tables.wire.Catalog.IndexInfo;
import io.quorate.tables.wire.Reserved.RawRow;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Brings the rows and indexes from one version to a later one. A new index is first maintained by writes, then filled in steps, and only then read.
 * Its position is in the store, so a build continues after a crash, after a further raise, and in both halves of a split.
 *
 * @param tables the stored names of the version's tables
 * @param rewrites those of the tables that have a backfill up to the version, by name
 * @param builds those of the version's indexes, by name
 */
public record Migration(int version, List<String> tables, List<Rewrite> rewrites, List<Build> builds) {
    /** @param version that of the table's latest backfill */
    public record Rewrite(String table, int version, BiConsumer<StateTransaction, RawRow> action) {}

    /** @param action adds a row to the index */
    public record Build(IndexInfo index, IndexEntries entries, BiConsumer<StateTransaction, RawRow> action) {}

    /** @param from that of the version in which the state is stored */
    public void begin(Migration from, StateTransaction transaction) {
        for (Build old : from.builds) {
            if (!has(old.index())) {
                old.entries().drop(transaction);
            }
        }
        for (String table : from.tables) {
            if (!tables.contains(table)) {
                transaction.deleteRange(rowsOf(table), Optional.of(TupleWriter.endOf(rowsOf(table))));
                transaction.delete(StoreKeys.backfill(table));
            }
        }
        for (Rewrite rewrite : rewrites) {
            if (rewrite.version() > from.version) {
                transaction.put(StoreKeys.backfill(rewrite.table()), rowsOf(rewrite.table()));
            }
        }
        for (Build build : builds) {
            Bytes rows = rowsOf(build.index().table());
            if (!from.has(build.index()) && StoreKeys.hasAtLeast(transaction, rows, 1)) {
                transaction.put(StoreKeys.unready(build.index().name()), rows);
            }
        }
    }

    private boolean has(IndexInfo index) {
        return builds.stream().map(Build::index).anyMatch(index::equals);
    }

    private static Bytes rowsOf(String table) {
        return StoreKeys.prefix(StoreKeys.ROWS, table);
    }

    /** Does a part of the first unfinished backfill or index. Returns where it began, or empty if all were complete. */
    public Optional<Bytes> step(StateTransaction transaction) {
        List<Job> jobs = new ArrayList<>();
        rewrites.forEach(each -> jobs.add(new Job(StoreKeys.backfill(each.table()), each.table(), each.action())));
        for (Build build : builds) {
            IndexInfo index = build.index();
            jobs.add(new Job(StoreKeys.unready(index.name()), index.table(), build.action()));
        }
        for (Job job : jobs) {
            Optional<Bytes> began = job.step(transaction);
            if (began.isPresent()) {
                return began;
            }
        }
        return Optional.empty();
    }

    /** A pass over a table. It takes the rows of other shards too, because a trim can be given up, and the rows that it has left then count again. */
    private record Job(Bytes positionKey, String table, BiConsumer<StateTransaction, RawRow> action) {
        Optional<Bytes> step(StateTransaction transaction) {
            Optional<Bytes> position = transaction.get(positionKey);
            if (position.isPresent()) {
                StepRows step = StepRows.read(transaction, position.get(), TupleWriter.endOf(rowsOf(table)));
                step.rows().forEach(row -> action.accept(transaction, row));
                step.next()
                        .ifPresentOrElse(
                                next -> transaction.put(positionKey, next), () -> transaction.delete(positionKey));
            }
            return position.map(began -> StoreKeys.join(positionKey, began));
        }
    }
}
