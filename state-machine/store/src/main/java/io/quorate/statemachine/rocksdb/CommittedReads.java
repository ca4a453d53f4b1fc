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
    private final AnswerFilter answers;

    /** The number of users of each snapshot that may have several, or that {@link #close} must release. */
    private final Map<Snapshot, Integer> users = new IdentityHashMap<>();

    private Optional<Snapshot> frozen = Optional.empty();

    /** Odd while {@link #frozen} is present. It lets a read of one key go without a lock. */
    private volatile long changes;

    /** The cursor of the last scan. The next one takes it, unless a write comes first. */
    private Optional<ScanCursor> spare = Optional.empty();

    CommittedReads(RocksDB db, ReadOptions latest, PointReads points, AnswerFilter answers) {
        this.answers = answers;
        this.db = db;
        this.latest = latest;
        this.points = points;
    }

    Optional<Bytes> get(Keyspace keyspace, Bytes key) throws RocksDBException {
        long before = changes;
        if (before % 2 == 0) {
            boolean missing = keyspace == Keyspace.SYSTEM && AnswerKeys.includes(key) && answers.lacks(key);
            Optional<Bytes> value =
                    missing ? Optional.empty() : points.get(keyspace, key, latest, points.latestSequence());
            if (changes == before) {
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
    synchronized ScanCursor takeCursor() {
        if (spare.isEmpty() || spare.get().sequence() != points.latestSequence()) {
            return new ScanCursor(db, acquire(), true);
        }
        ScanCursor cursor = spare.get();
        spare = Optional.empty();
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
    synchronized Snapshot acquire() {
        frozen.ifPresent(snapshot -> users.merge(snapshot, 1, Integer::sum));
        return frozen.orElseGet(db::getSnapshot);
    }

    /** The same with the parts that have been written. */
    synchronized Snapshot acquireWithParts() {
        Snapshot snapshot = db.getSnapshot();
        users.put(snapshot, 1);
        return snapshot;
    }

    synchronized void release(Snapshot snapshot) {
        if (users.computeIfPresent(snapshot, (same, count) -> count > 1 ? count - 1 : null) == null) {
            db.releaseSnapshot(snapshot);
        }
    }

    /** Hides all later writes until {@link #thaw}. */
    synchronized void freeze() {
        frozen = Optional.of(acquireWithParts());
        changes++;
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
