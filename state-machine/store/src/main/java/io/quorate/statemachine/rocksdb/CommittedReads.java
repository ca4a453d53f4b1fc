package io.quorate.statemachine.rocksdb;

import io.quorate.statemachine.store.AnswerKeys;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.wal.log.Bytes;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;

/**
 * Gives readers the state after the last whole batch. That is the database's latest state, unless it holds parts of a batch: then it is a
 * snapshot from before the first part. Thread-safe; the caller keeps the database open.
 */
final class CommittedReads {
    private final RocksDB db;
    private final ReadOptions latest;
    private final PointReads points;
    private final RowWrites rows;
    private final AnswerFilter answers;

    /** The number of users of each snapshot that may have several, or that {@link #close} must release. */
    private final Map<Snapshot, Integer> users = new IdentityHashMap<>();

    private Optional<Snapshot> frozen = Optional.empty();

    /** Odd while {@link #frozen} is present. It lets a read of one key go without a lock. */
    private volatile long changes;

    /** The cursor of the last scan. The next one takes it, unless a write comes first. */
    private Optional<ScanCursor> spare = Optional.empty();

    CommittedReads(RocksDB db, ReadOptions latest, PointReads points, RowWrites rows, AnswerFilter answers) {
        this.rows = rows;
        this.answers = answers;
        this.db = db;
        this.latest = latest;
        this.points = points;
    }

    Optional<Bytes> get(Keyspace keyspace, Bytes key) throws RocksDBException {
        long before = changes;
        if (before % 2 == 0) {
            boolean missing = keyspace == Keyspace.SYSTEM && AnswerKeys.includes(key) && answers.lacks(key);
            long sequence = rows.latestSequence();
            Optional<Bytes> value = missing ? Optional.empty() : points.get(keyspace, key, latest, sequence);
            if (changes == before && (keyspace != Keyspace.USER || rows.isReliable(sequence))) {
                return value;
            }
        }
        Snapshot snapshot = acquire();
        try (ReadOptions options = new ReadOptions().setSnapshot(snapshot)) {
            return points.get(keyspace, key, options, snapshot.getSequenceNumber());
        } finally {
            release(snapshot);
        }
    }

    /** Returns a cursor over the committed state, which the caller must {@link #giveBack}. */
    ScanCursor takeCursor() {
        return takeSpareCursor().orElseGet(() -> new ScanCursor(db, acquire(), true));
    }

    private synchronized Optional<ScanCursor> takeSpareCursor() {
        Optional<ScanCursor> cursor = spare.filter(kept -> kept.sequence() == rows.latestSequence());
        if (cursor.isPresent()) {
            spare = Optional.empty();
        }
        return cursor;
    }

    /** @param keeps true if a write will follow soon, since a spare cursor pins memtables and tables until then or until a checkpoint */
    synchronized void giveBack(ScanCursor cursor, boolean keeps) {
        if (keeps) {
            closeSpareCursor();
            spare = Optional.of(cursor);
        } else {
            close(cursor);
        }
    }

    synchronized void closeSpareCursor() {
        spare.ifPresent(this::close);
        spare = Optional.empty();
    }

    private void close(ScanCursor cursor) {
        cursor.close();
        release(cursor.snapshot());
    }

    /** Returns a snapshot of the committed state, which the caller must {@link #release}. */
    Snapshot acquire() {
        return rows.betweenWrites(this::committedSnapshot);
    }

    private synchronized Snapshot committedSnapshot() {
        frozen.ifPresent(snapshot -> users.merge(snapshot, 1, Integer::sum));
        return frozen.orElseGet(this::newSnapshot);
    }

    /** The same with the parts that have been written. */
    Snapshot acquireWithParts() {
        return rows.betweenWrites(this::latestSnapshot);
    }

    private synchronized Snapshot latestSnapshot() {
        Snapshot snapshot = newSnapshot();
        users.put(snapshot, 1);
        return snapshot;
    }

    private Snapshot newSnapshot() {
        Snapshot snapshot = db.getSnapshot();
        rows.owner().addView(snapshot.getSequenceNumber());
        return snapshot;
    }

    synchronized void release(Snapshot snapshot) {
        if (users.computeIfPresent(snapshot, (same, count) -> count > 1 ? count - 1 : null) == null) {
            rows.owner().removeView(snapshot.getSequenceNumber());
            db.releaseSnapshot(snapshot);
        }
    }

    /** Hides all later writes until {@link #thaw}. The thread that writes calls it. */
    void freeze() {
        Snapshot snapshot = acquireWithParts();
        synchronized (this) {
            frozen = Optional.of(snapshot);
            changes++;
        }
    }

    synchronized void thaw() {
        if (frozen.isPresent()) {
            release(frozen.get());
            frozen = Optional.empty();
            changes++;
        }
    }

    /** Releases the snapshots of an unfinished batch. */
    synchronized void close() {
        closeSpareCursor();
        users.keySet().forEach(db::releaseSnapshot);
        users.clear();
    }
}
