package io.quorate.statemachine.rocksdb;

import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.store.AnswerKeys;
import io.quorate.statemachine.store.KeyGaps;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.wal.log.Bytes;
import java.util.Optional;
import java.util.function.Function;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;

/** Reads of one keyspace, latest or of a snapshot. Thread-safe; a use after closing is a named exception. */
final class RocksDbView implements StateView {
    private final StoreDatabase database;
    private final Function<RocksDBException, StateStoreException> failures;
    private final Keyspace keyspace;
    private final Lease lease;
    private final ReadOptions options;
    private final Optional<Snapshot> snapshot;
    private final boolean fillsCache;

    /** Keeps what a view reads alive while it reads. */
    interface Lease {
        void enter();

        void exit();

        /** Throws if somebody waits for this reader to end. */
        void checkOpen();
    }

    /** A view of the latest state. */
    RocksDbView(
            StoreDatabase database,
            Function<RocksDBException, StateStoreException> failures,
            Keyspace keyspace,
            Lease lease) {
        this(database, failures, keyspace, lease, database.latest(), Optional.empty(), true);
    }

    /** @param options that see the snapshot, if there is one */
    RocksDbView(
            StoreDatabase database,
            Function<RocksDBException, StateStoreException> failures,
            Keyspace keyspace,
            Lease lease,
            ReadOptions options,
            Optional<Snapshot> snapshot,
            boolean fillsCache) {
        this.fillsCache = fillsCache;
        this.database = database;
        this.failures = failures;
        this.keyspace = keyspace;
        this.lease = lease;
        this.options = options;
        this.snapshot = snapshot;
    }

    @Override
    public Optional<Bytes> get(Bytes key) {
        lease.enter();
        try {
            if (snapshot.isEmpty()) {
                return database.committed().get(keyspace, key);
            }
            long sequence = snapshot.get().getSequenceNumber();
            return fillsCache
                    ? database.points().get(keyspace, key, options, sequence)
                    : database.points().uncached(keyspace, key, options, sequence);
        } catch (RocksDBException e) {
            throw failed(e);
        } finally {
            lease.exit();
        }
    }

    @Override
    public void scan(Bytes from, Optional<Bytes> to, Visitor visitor) {
        scan(from, to, visitor, false);
    }

    @Override
    public void scanReverse(Bytes from, Optional<Bytes> to, Visitor visitor) {
        scan(from, to, visitor, true);
    }

    private void scan(Bytes from, Optional<Bytes> to, Visitor visitor, boolean reverse) {
        lease.enter();
        try {
            ScanCursor cursor = snapshot.isPresent()
                    ? new ScanCursor(database.db(), snapshot.get(), fillsCache)
                    : database.committed().takeCursor();
            boolean ofApplication = keyspace == Keyspace.USER && fillsCache;
            boolean reusable = false;
            try {
                Visitor whileOpen = checked(visitor, cursor.sequence());
                if (ofApplication) {
                    database.readMix().scanned();
                }
                if (KeyLayout.spansPosition(keyspace, from, to.orElse(KeyGaps.END))) {
                    scanAroundPosition(cursor, from, to, whileOpen, reverse);
                } else {
                    scanRange(cursor, from, to, whileOpen, reverse);
                }
                reusable = ofApplication;
            } finally {
                if (snapshot.isPresent()) {
                    cursor.close();
                } else {
                    database.committed().giveBack(cursor, reusable);
                }
            }
        } catch (RocksDBException e) {
            throw failed(e);
        } finally {
            lease.exit();
        }
    }

    private void scanAroundPosition(ScanCursor cursor, Bytes from, Optional<Bytes> to, Visitor visitor, boolean reverse)
            throws RocksDBException {
        Bytes middle = AnswerKeys.SEGMENTS;
        boolean[] wanted = {true};
        Visitor first = (key, value) -> {
            wanted[0] = visitor.visit(key, value);
            return wanted[0];
        };
        scanRange(cursor, reverse ? middle : from, reverse ? to : Optional.of(middle), first, reverse);
        if (wanted[0]) {
            scanRange(cursor, reverse ? from : middle, reverse ? Optional.of(middle) : to, visitor, reverse);
        }
    }

    private void scanRange(ScanCursor cursor, Bytes from, Optional<Bytes> to, Visitor visitor, boolean reverse)
            throws RocksDBException {
        if (reverse) {
            new ReverseScan(cursor, keyspace, database.tombstones(keyspace)).run(from, to, visitor);
        } else {
            new RangeScan(cursor, keyspace, database.tombstones(keyspace)).run(from, to, visitor);
        }
    }

    /** Returns a visitor that ends when the view is closed, and that passes on a row's deferred value in place of RocksDB's. */
    private Visitor checked(Visitor visitor, long sequence) {
        boolean deferred = keyspace == Keyspace.USER && database.rows().hasDeferredAt(sequence);
        return (key, stored) -> {
            lease.checkOpen();
            return visitor.visit(
                    key, deferred ? database.points().deferred(key, sequence).orElse(stored) : stored);
        };
    }

    private StateStoreException failed(RocksDBException cause) {
        return failures.apply(cause);
    }
}
