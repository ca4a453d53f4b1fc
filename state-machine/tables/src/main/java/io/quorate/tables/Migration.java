package io.quorate.tables;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.wire.Reserved.RawRow;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Brings the rows and indexes from one version to a later one. A new index is first maintained by writes, then filled in steps, and only then read.
 * Its position is in the store, so a build continues after a crash, after a further raise, and in both halves of a split.
 */
final class Migration {
    private Migration() {}

    static void begin(Layout from, Layout to, StateTransaction transaction) {
        for (Index<?> index : from.indexes()) {
            if (!to.catalog().indexes().contains(index.info())) {
                transaction.deleteRange(index.prefix, Optional.of(TupleWriter.endOf(index.prefix)));
                transaction.deleteRange(index.unreadyKey, Optional.of(TupleWriter.endOf(index.unreadyKey)));
            }
        }
        for (StoredTable<?> stored : to.backfilled()) {
            Table<?, ?> table = stored.table();
            if (stored.latestBackfill().orElseThrow().version() > from.version()) {
                transaction.put(StoreKeys.backfill(table.name()), table.prefix);
            }
        }
        for (Index<?> index : to.indexes()) {
            if (!from.catalog().indexes().contains(index.info())
                    && IndexEntries.hasAtLeast(transaction, index.table.prefix, 1)) {
                transaction.put(index.unreadyKey, index.table.prefix);
            }
        }
    }

    /** Does a part of the first unfinished backfill or index. Returns where it began, or empty if all were complete. */
    static Optional<Bytes> step(Layout layout, StateTransaction transaction) {
        List<Job> jobs = new ArrayList<>();
        layout.backfilled().forEach(stored -> jobs.add(backfill(stored, transaction)));
        layout.indexes().forEach(index -> jobs.add(fill(layout, index, transaction)));
        for (Job job : jobs) {
            Optional<Bytes> began = job.step(transaction);
            if (began.isPresent()) {
                return began;
            }
        }
        return Optional.empty();
    }

    private static <R extends Record> Job backfill(StoredTable<R> stored, StateTransaction transaction) {
        Backfill<R> latest = stored.latestBackfill().orElseThrow();
        return new Job(StoreKeys.backfill(stored.table().name()), stored.table(), row -> {
            if (latest.isDue(row.row())) {
                stored.rewrite(transaction, row.key(), row.row(), true);
            }
        });
    }

    private static <R extends Record> Job fill(Layout layout, Index<R> index, StateTransaction transaction) {
        StoredTable<R> stored = layout.table(index.table);
        return new Job(
                index.unreadyKey, index.table, row -> stored.addToIndex(transaction, index, row.key(), row.row()));
    }

    /** A pass over a table. It takes the rows of other shards too, because a trim can be given up, and the rows that it has left then count again. */
    private record Job(Bytes positionKey, Table<?, ?> table, Consumer<RawRow> action) {
        Optional<Bytes> step(StateTransaction transaction) {
            Optional<Bytes> position = transaction.get(positionKey);
            if (position.isPresent()) {
                StepRows step = StepRows.read(transaction, position.get(), TupleWriter.endOf(table.prefix));
                step.rows().forEach(action);
                step.next()
                        .ifPresentOrElse(
                                next -> transaction.put(positionKey, next), () -> transaction.delete(positionKey));
            }
            return position.map(began -> StoreKeys.join(positionKey, began));
        }
    }
}
