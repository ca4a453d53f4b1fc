package com.example.profiles;

import io.quorate.statemachine.app.ApplyContext;
import io.quorate.statemachine.own.OwnState;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Optional;
import org.rocksdb.Checkpoint;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Snapshot;
import org.rocksdb.WriteOptions;

/** A text for each name. The command {@code ann=likes tea} sets one, {@code ann=} deletes it, and a query is a name. */
final class ProfileStore implements OwnState {
    /** A subdirectory, because RocksDB writes a checkpoint only into a directory that does not exist. */
    static final String DATABASE = "db";

    private final Options options;
    private final RocksDB db;
    private final WriteOptions withoutLog;

    ProfileStore(Path directory) throws RocksDBException {
        // Quorate's log makes writes durable, and the running files are discarded at a close.
        options = new Options().setCreateIfMissing(true).setAvoidFlushDuringShutdown(true);
        try {
            db = RocksDB.open(options, directory.resolve(DATABASE).toString());
        } catch (RocksDBException e) {
            options.close();
            throw e;
        }
        withoutLog = new WriteOptions().setDisableWAL(true);
    }

    @Override
    public ApplyResult apply(LogEntry entry, ApplyContext context) throws RocksDBException {
        String[] parts = entry.payload().utf8().split("=", 2);
        if (parts.length != 2 || parts[0].isEmpty()) {
            return ApplyResult.refusal("expected NAME=TEXT");
        }
        byte[] name = Bytes.utf8(parts[0]).toArray();
        if (parts[1].isEmpty()) {
            db.delete(withoutLog, name);
        } else {
            db.put(withoutLog, name, Bytes.utf8(parts[1]).toArray());
        }
        return ApplyResult.OK;
    }

    /** The checkpoint flushes the memtable and links the tables, so its time does not grow with the database. */
    @Override
    public Saver save(Path directory) throws RocksDBException {
        try (Checkpoint checkpoint = Checkpoint.create(db)) {
            checkpoint.createCheckpoint(directory.resolve(DATABASE).toString());
        }
        return Saver.DONE;
    }

    @Override
    public Optional<View> view() {
        return Optional.of(new SnapshotView());
    }

    @Override
    public Bytes query(Bytes name) throws RocksDBException {
        try (SnapshotView now = new SnapshotView()) {
            return now.query(name);
        }
    }

    @Override
    public Optional<Bytes> digest() throws RocksDBException, NoSuchAlgorithmException {
        try (SnapshotView now = new SnapshotView()) {
            return now.digest();
        }
    }

    @Override
    public void close() {
        db.close();
        withoutLog.close();
        options.close();
    }

    /** Reads a RocksDB snapshot, so writes continue during a query or a digest. */
    private final class SnapshotView implements View, AutoCloseable {
        private final Snapshot snapshot = db.getSnapshot();
        private final ReadOptions read = new ReadOptions().setSnapshot(snapshot);

        @Override
        public Bytes query(Bytes name) throws RocksDBException {
            byte[] text = db.get(read, name.toArray());
            return text == null ? Bytes.EMPTY : Bytes.wrap(text);
        }

        /** Hashes the rows, not the files, which differ between replicas. */
        @Override
        public Optional<Bytes> digest() throws RocksDBException, NoSuchAlgorithmException {
            MessageDigest sha = MessageDigest.getInstance("SHA-256");
            try (RocksIterator rows = db.newIterator(read)) {
                for (rows.seekToFirst(); rows.isValid(); rows.next()) {
                    update(sha, rows.key());
                    update(sha, rows.value());
                }
                rows.status();
            }
            return Optional.of(Bytes.wrap(sha.digest()));
        }

        private static void update(MessageDigest sha, byte[] field) {
            sha.update(ByteBuffer.allocate(Integer.BYTES).putInt(field.length).array());
            sha.update(field);
        }

        @Override
        public void close() {
            read.close();
            db.releaseSnapshot(snapshot);
        }
    }
}
