package io.quorate.statemachine.rocksdb;

import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.store.DeletedRanges;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.Staging;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.rocksdb.ReadOptions;
import org.rocksdb.Snapshot;

/**
 * Writes the parts of a large batch straight into the live database. That is safe for three reasons:
 *
 * <ol>
 *   <li>Readers get the snapshot from before the first part, through {@link CommittedReads}.
 *   <li>No checkpoint is made from the first part to the close, and every start wipes the live database. So a crash leaves no part.
 *   <li>An {@link UndoLog} names what the parts have changed, so that it can be copied back from a snapshot.
 * </ol>
 */
final class StagedParts implements Staging {
    private static final long RESTORED_AT_ONCE_BYTES = 256 << 10;

    /** A smaller batch is not what fills a disk. */
    private static final long UNCHECKED_BYTES = 64 << 20;

    /** A smaller batch that was undone is left to RocksDB's ordinary compactions. */
    private static final long RECLAIMED_BYTES = 16 << 20;

    private enum Phase {
        GATHERING,
        COMPLETING,
        ENDED
    }

    private final RocksDbStateStore store;
    private final CommittedReads reads;
    private final Path directory;
    private final BatchHeap.Share heap;
    private final Runnable beforeFirstPart;
    private final Runnable afterClose;
    private final Map<Keyspace, UndoLog> logs = new EnumMap<>(Keyspace.class);
    private final List<Point> points = new ArrayList<>();
    private final BatchEncoder encoder = new BatchEncoder();
    private Phase phase = Phase.GATHERING;
    private DeletedRanges lastRanges = DeletedRanges.NONE;
    private boolean hasParts;
    private long writtenBytes;
    /** The keys of all parts, and those that they put. Each is in the undo log, and is written once more by an undo. */
    private long keyBytes;

    private long putKeyBytes;

    StagedParts(
            RocksDbStateStore store,
            CommittedReads reads,
            Path directory,
            BatchHeap.Share heap,
            Runnable beforeFirstPart,
            Runnable afterClose) {
        this.store = store;
        this.reads = reads;
        this.directory = directory;
        this.heap = heap;
        this.beforeFirstPart = beforeFirstPart;
        this.afterClose = afterClose;
    }

    @Override
    public boolean tryReserve(long bytes) {
        return heap.tryGrow(bytes);
    }

    @Override
    public Version write(Keyspace keyspace, DeletedRanges ranges, StateBatch part) {
        store.guard().enter();
        try {
            if (!hasParts) {
                beforeFirstPart.run();
                store.excludeCheckpoints();
                hasParts = true;
                reads.freeze();
            }
            byte[] encoded = encoder.encode(ranges, part, keyspace);
            checkRoom(part.changes(keyspace), encoded.length);
            UndoLog log = logs.computeIfAbsent(keyspace, any -> new UndoLog(directory.resolve("UNDO-" + keyspace)));
            log.append(ranges, part.changes(keyspace).keySet());
            writePart(ranges, part, encoded);
            return new Point(keyspace, reads.acquireWithParts(), log.end());
        } catch (IOException e) {
            throw StoreErrors.failed("writing a large entry to", directory, e);
        } finally {
            store.guard().exit();
        }
    }

    /**
     * An entry that writes without end must not take the reserve, on which the node's other shards depend. Besides what it has written, it
     * needs room for its undo, and for a compaction that rewrites both. Deletions get more room unchecked, because they relieve a full disk.
     */
    private void checkRoom(Map<Bytes, Optional<Bytes>> changes, long partBytes) {
        changes.forEach((key, value) -> {
            keyBytes += key.length();
            putKeyBytes += value.isPresent() ? key.length() : 0;
        });
        long entryBytes = writtenBytes + partBytes;
        if (entryBytes + 2 * putKeyBytes <= UNCHECKED_BYTES) {
            return;
        }
        long freeBytes = store.freeDiskBytes();
        long neededBytes = entryBytes + 2 * keyBytes + partBytes;
        if (neededBytes > freeBytes - store.reserveBytes()) {
            throw new IllegalStateException("the entry has written " + (entryBytes >> 20) + " MiB and needs "
                    + (neededBytes >> 20) + " MiB more besides the reserve of " + (store.reserveBytes() >> 20)
                    + " MiB, but the disk of " + directory + " has only " + (freeBytes >> 20)
                    + " MiB left; make room and restart the node");
        }
    }

    private void writePart(DeletedRanges ranges, StateBatch part, byte[] encoded) {
        writtenBytes += encoded.length;
        store.writePart(ranges, part, encoded);
    }

    @Override
    public void undo(Keyspace keyspace) {
        store.guard().enter();
        try (Point committed = new Point(keyspace, reads.acquire(), UndoLog.Mark.START)) {
            committed.restore();
        } finally {
            store.guard().exit();
        }
    }

    @Override
    public void complete(DeletedRanges ranges) {
        lastRanges = ranges;
        phase = Phase.COMPLETING;
    }

    /** Returns the ranges that the store's own write must delete first. */
    DeletedRanges beforeWrite() {
        if (hasParts && phase == Phase.GATHERING) {
            throw new IllegalStateException("a write to " + directory + " would show a part of another batch");
        }
        return phase == Phase.COMPLETING ? lastRanges : DeletedRanges.NONE;
    }

    /** Shows the parts, if the write that has just succeeded was the batch's last. */
    void afterWrite() {
        if (phase == Phase.COMPLETING) {
            phase = Phase.ENDED;
            reads.thaw();
        }
    }

    @Override
    public void close() {
        boolean failed = hasParts && phase != Phase.ENDED;
        try {
            try {
                if (failed) {
                    undoAll();
                }
            } finally {
                phase = Phase.ENDED;
                List.copyOf(points).forEach(Point::close);
                heap.release();
            }
            deleteLogs();
            if (failed && writtenBytes >= RECLAIMED_BYTES) {
                whileOpen(this::reclaim);
            }
        } finally {
            store.stagingEnded(hasParts);
            afterClose.run();
        }
    }

    /**
     * Frees the space of an undone batch before a checkpoint can link its tables. The replica halts, so no later write would start a
     * compaction. It rewrites no more than the batch has written, and so takes about as long.
     */
    private void reclaim() {
        store.flush(true);
        store.reclaim(Math.min(writtenBytes, store.freeDiskBytes() - store.reserveBytes()));
    }

    /** After a failure, readers keep the snapshot from before the first part. */
    private void undoAll() {
        try {
            logs.keySet().forEach(this::undo);
            whileOpen(reads::thaw);
        } catch (RuntimeException | Error e) {
            StateStoreException failure =
                    new StateStoreException("cannot take back a large entry in " + directory + ": " + e, e);
            store.refusingWrites(failure);
            throw failure;
        }
    }

    /** The close of a store releases its snapshots, and hands its directory on. */
    private void whileOpen(Runnable action) {
        if (store.guard().tryEnter()) {
            try {
                action.run();
            } finally {
                store.guard().exit();
            }
        }
    }

    private void deleteLogs() {
        for (UndoLog log : logs.values()) {
            whileOpen(() -> {
                try {
                    log.delete();
                } catch (IOException e) {
                    throw StoreErrors.failed("cleaning up", directory, e);
                }
            });
        }
    }

    private final class Point implements Version {
        private final Keyspace keyspace;
        private final Snapshot snapshot;
        private final ReadOptions options;
        private final StateView view;
        private final UndoLog.Mark mark;
        private StateBatch restored = new StateBatch();

        Point(Keyspace keyspace, Snapshot snapshot, UndoLog.Mark mark) {
            this.keyspace = keyspace;
            this.snapshot = snapshot;
            this.options = new ReadOptions().setSnapshot(snapshot);
            this.view = store.writersView(keyspace, snapshot, options);
            this.mark = mark;
            points.add(this);
        }

        @Override
        public StateView view() {
            return view;
        }

        /** Each record is set to its value in the snapshot, so their order does not matter. A key that a part has added has its own record. */
        @Override
        public void restore() {
            UndoLog log = logs.get(keyspace);
            try {
                log.read(
                        mark,
                        key -> restore(key, view.get(key)),
                        (from, to) -> view.scan(from, to, (key, value) -> {
                            restore(key, Optional.of(value));
                            return true;
                        }));
            } catch (IOException e) {
                throw StoreErrors.failed("taking back a large entry in", directory, e);
            }
            writeRestored();
            log.truncate(mark);
        }

        private void restore(Bytes key, Optional<Bytes> value) {
            value.ifPresentOrElse(old -> restored.put(keyspace, key, old), () -> restored.delete(keyspace, key));
            if (HeldChanges.heapBytesOf(restored) >= RESTORED_AT_ONCE_BYTES) {
                writeRestored();
            }
        }

        private void writeRestored() {
            writePart(DeletedRanges.NONE, restored, encoder.encode(DeletedRanges.NONE, restored, keyspace));
            restored = new StateBatch();
        }

        @Override
        public void close() {
            if (points.remove(this)) {
                options.close();
                whileOpen(() -> reads.release(snapshot));
            }
        }
    }
}
