package io.quorate.tables;

import io.quorate.statemachine.app.StateView;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.keys.MustHaltException;
import io.quorate.tables.keys.StepRows;
import io.quorate.tables.keys.StoreKeys;
import io.quorate.tables.wire.Reserved.RawRow;
import io.quorate.tables.wire.RoutingKeys;
import io.quorate.wal.log.Bytes;
import java.util.Optional;

/**
 * Looks for a stored row that this build would not find again or cannot read, also at its newest version. A read cannot notice that, because
 * it misses such a row. So the inspections of a replica pass over all rows once, and stay at a bad one until it is gone. Rows that the build
 * writes itself are checked then. No result of a request depends on this. Thread-safe.
 */
final class RowCheck {
    private static final int STEPS_PER_CALL = 10;
    private static final Optional<Bytes> START = Optional.of(StoreKeys.start(StoreKeys.ROWS));

    /** Empty after the last row. */
    private Optional<Bytes> position = START;

    private boolean stopped;

    /** Checks further rows, and describes the first bad one. */
    synchronized Optional<String> advance(Layout layout, Layout newest, StateView view) {
        stopped = false;
        for (int i = 0; i < STEPS_PER_CALL && position.isPresent(); i++) {
            StepRows step = StepRows.read(view, position.get(), StoreKeys.start(StoreKeys.EVENTS));
            for (RawRow row : step.rows()) {
                Optional<String> problem = problemOf(row, layout, newest, view);
                if (problem.isPresent()) {
                    position = Optional.of(row.key());
                    stopped = true;
                    return problem;
                }
            }
            position = step.next();
        }
        boolean backfillAhead = newest.backfilled().stream()
                .anyMatch(stored -> stored.latestBackfill().orElseThrow().version() > layout.version());
        if (position.isEmpty() && backfillAhead) { // No write has checked its row against that function.
            position = START;
            stopped = true;
        }
        return Optional.empty();
    }

    synchronized boolean hasMore() {
        return position.isPresent() && !stopped;
    }

    private static Optional<String> problemOf(RawRow row, Layout layout, Layout newest, StateView view) {
        TupleReader in = new TupleReader(row.key());
        in.skip();
        StoredTable<?> stored = layout.table(in.string());
        if (!view.owns(RoutingKeys.of(row.key(), in.position()))) {
            return Optional.empty();
        }
        try {
            if (!newest.isDropped(stored.table())) {
                newest.table(stored.table()).computed(row.row());
            }
            return stored.misplacement(view, row.key(), row.row())
                    .map(problem -> "the row " + StoreKeys.text(StoreKeys.tail(row.key(), in.position())) + " of "
                            + stored + " is not found, because " + problem);
        } catch (MustHaltException unreadable) {
            return Optional.of(unreadable.getMessage());
        }
    }
}
