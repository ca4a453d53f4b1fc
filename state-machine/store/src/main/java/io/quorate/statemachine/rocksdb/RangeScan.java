package io.quorate.statemachine.rocksdb;

import static io.quorate.statemachine.store.KeyGaps.isBefore;
import static io.quorate.statemachine.store.KeyGaps.successor;

import io.quorate.statemachine.app.StateView.Visitor;
import io.quorate.statemachine.store.KeyGaps;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.wal.log.Bytes;
import java.util.Optional;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Status;

/**
 * One scan of a snapshot, which jumps over the known {@link TombstoneRuns} and finds new ones. RocksDB stops the iterator when one step passes
 * too many dead entries. The scan then looks for the next key, records the run, and goes on from there.
 */
final class RangeScan {
    /** Recording a short run costs more than crossing it, so a long scan records only its first ones. */
    static final int MAX_NEW_RUNS = 4;

    private final ScanCursor cursor;
    private final Keyspace keyspace;
    private final TombstoneRuns runs;
    private final long sequence;
    private Optional<Bytes> lastVisited = Optional.empty();

    RangeScan(ScanCursor cursor, Keyspace keyspace, TombstoneRuns runs) {
        this.cursor = cursor;
        this.keyspace = keyspace;
        this.runs = runs;
        this.sequence = cursor.sequence();
    }

    void run(Bytes from, Optional<Bytes> to, Visitor visitor) throws RocksDBException {
        Bytes end = to.orElse(KeyGaps.END);
        Bytes start = runs.skip(from, sequence);
        int newRuns = 0;
        while (isBefore(start, end)) {
            boolean limited = newRuns < MAX_NEW_RUNS;
            try {
                visit(cursor.between(stored(start), bound(end), limited), limited, start, end, visitor);
                return;
            } catch (RocksDBException e) {
                if (!limited || e.getStatus() == null || e.getStatus().getCode() != Status.Code.Incomplete) {
                    throw e;
                }
            }
            Bytes runStart = lastVisited.map(KeyGaps::successor).orElse(from);
            Bytes runEnd = firstKey(runStart, end);
            // A key that was put and then deleted divides a known run. Joining the parts does not count as a new run.
            boolean joins = isBefore(start, runEnd) && isBefore(runs.nextStart(runStart), runEnd);
            newRuns += joins ? 0 : 1;
            runs.found(runStart, runEnd, sequence);
            start = runEnd;
        }
    }

    /**
     * Keys that are appended to a queue divide its known run into short ones, and a step crosses those faster than a seek. A limited iterator
     * therefore steps over runs until it meets a long one.
     */
    private void visit(RocksIterator iterator, boolean limited, Bytes start, Bytes end, Visitor visitor)
            throws RocksDBException {
        boolean steps = limited;
        Bytes nextRun = start;
        iterator.seek(stored(start));
        while (iterator.isValid()) {
            Bytes key = KeyLayout.given(iterator.key());
            lastVisited = Optional.of(key);
            if (!visitor.visit(key, Bytes.wrap(iterator.value()))) {
                return;
            }
            if (!isBefore(key, nextRun)) {
                nextRun = runs.nextStart(key);
            }
            if (nextRun == KeyGaps.END || isBefore(successor(key), nextRun)) {
                iterator.next();
                continue;
            }
            Bytes afterRun = runs.skip(nextRun, sequence);
            if (!isBefore(afterRun, end)) {
                return;
            }
            if (steps) {
                iterator.next();
                steps = iterator.isValid();
            }
            if (!steps) {
                iterator.seek(stored(afterRun));
            }
        }
        iterator.status();
    }

    /** Returns the first key of a range, or else its end. It reads only what lies between the known runs. */
    private Bytes firstKey(Bytes from, Bytes end) throws RocksDBException {
        Bytes start = runs.skip(from, sequence);
        while (isBefore(start, end)) {
            Bytes nextRun = runs.nextStart(start);
            Bytes stop = isBefore(nextRun, end) ? nextRun : end;
            RocksIterator iterator = cursor.between(stored(start), bound(stop), false);
            iterator.seek(stored(start));
            if (iterator.isValid()) {
                return KeyLayout.given(iterator.key());
            }
            iterator.status();
            start = runs.skip(stop, sequence);
        }
        return end;
    }

    private byte[] stored(Bytes key) {
        return KeyLayout.stored(keyspace, key);
    }

    private byte[] bound(Bytes end) {
        return KeyLayout.bound(keyspace, end);
    }
}
