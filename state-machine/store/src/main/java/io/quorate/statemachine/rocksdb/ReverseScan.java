package io.quorate.statemachine.rocksdb;

import static io.quorate.statemachine.store.KeyGaps.isBefore;

import io.quorate.statemachine.app.StateView.Visitor;
import io.quorate.statemachine.store.KeyGaps;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.wal.log.Bytes;
import java.util.Optional;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Status;

/** One scan of a snapshot from its greatest key down. Like {@link RangeScan}, it jumps over the known {@link TombstoneRuns} and finds new ones. */
final class ReverseScan {
    private final ScanCursor cursor;
    private final Keyspace keyspace;
    private final TombstoneRuns runs;
    private final long sequence;

    /** Invariant: all keys of the scan from this bound on have been visited. */
    private Bytes end;

    ReverseScan(ScanCursor cursor, Keyspace keyspace, TombstoneRuns runs) {
        this.cursor = cursor;
        this.keyspace = keyspace;
        this.runs = runs;
        this.sequence = cursor.sequence();
    }

    void run(Bytes from, Optional<Bytes> to, Visitor visitor) throws RocksDBException {
        end = to.orElse(KeyGaps.END);
        for (int newRuns = 0; isBefore(from, end); newRuns++) {
            boolean limited = newRuns < RangeScan.MAX_NEW_RUNS;
            try {
                visit(from, runs.skipBack(end, sequence), limited, (key, value) -> {
                    end = key;
                    return visitor.visit(key, value);
                });
                return;
            } catch (RocksDBException e) {
                if (!limited || e.getStatus() == null || e.getStatus().getCode() != Status.Code.Incomplete) {
                    throw e;
                }
            }
            Optional<Bytes> lastKey = visitNext(from, visitor);
            if (lastKey.isEmpty()) {
                return;
            }
            end = lastKey.get();
        }
    }

    /**
     * Crosses the run before {@link #end}, records it, and visits the key before it. It reads only what lies between the known runs.
     *
     * @return that key, if there is one and the visitor wants more
     */
    private Optional<Bytes> visitNext(Bytes from, Visitor visitor) throws RocksDBException {
        Bytes[] row = new Bytes[2];
        Bytes stop = runs.skipBack(end, sequence);
        while (row[0] == null && isBefore(from, stop)) {
            Bytes previousRun = runs.previousEnd(stop);
            Bytes start = isBefore(from, previousRun) ? previousRun : from;
            visit(start, stop, false, (key, value) -> {
                row[0] = key;
                row[1] = value;
                return false;
            });
            stop = runs.skipBack(start, sequence);
        }
        Optional<Bytes> found = Optional.ofNullable(row[0]);
        runs.found(found.map(KeyGaps::successor).orElse(from), end, sequence);
        return found.filter(key -> visitor.visit(key, row[1]));
    }

    private void visit(Bytes from, Bytes before, boolean limited, Visitor visitor) throws RocksDBException {
        if (!isBefore(from, before)) {
            return;
        }
        RocksIterator iterator =
                cursor.between(KeyLayout.stored(keyspace, from), KeyLayout.bound(keyspace, before), limited);
        for (iterator.seekToLast(); iterator.isValid(); iterator.prev()) {
            if (!visitor.visit(KeyLayout.given(iterator.key()), Bytes.wrap(iterator.value()))) {
                return;
            }
        }
        iterator.status();
    }
}
