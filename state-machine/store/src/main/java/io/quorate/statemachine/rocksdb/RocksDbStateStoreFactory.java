package io.quorate.statemachine.rocksdb;

import io.quorate.statemachine.rocksdb.CheckpointManifest.FileEntry;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.statemachine.store.StateStoreFactory;
import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import io.quorate.wal.io.DiskErrors;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.resource.HeapShares;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.rocksdb.RocksDBException;

/**
 * Opens RocksDB stores that share one memory budget. One factory serves all shards of a process; close it after its stores.
 * Thread-safe.
 */
@Stable
public final class RocksDbStateStoreFactory implements StateStoreFactory, AutoCloseable {
    private final SharedMemory shared;
    private final NativeGuard guard = new NativeGuard("the factory of state stores");
    /** Live directories of the stores that are open. */
    private final Set<Path> inUse = ConcurrentHashMap.newKeySet();

    /** For a node that serves. */
    public static RocksDbStateStoreFactory lan() {
        return new RocksDbStateStoreFactory(RocksDbMemory.lan());
    }

    /**
     * Reads and writes tables through the page cache. Checks for damage bypass it, unless the file system refuses that.
     *
     * @param memory that all stores of this factory share
     */
    public RocksDbStateStoreFactory(RocksDbMemory memory) {
        this(memory, Optional.empty(), RowCaching.ON, HeapShares.ofJvm());
    }

    RocksDbStateStoreFactory(RocksDbMemory memory, Optional<Boolean> directIo, RowCaching caching, HeapShares heap) {
        this(new SharedMemory(
                memory,
                directIo.orElse(true) ? DirectIo.WHERE_POSSIBLE : DirectIo.OFF,
                directIo.orElse(false),
                caching,
                BatchHeap.of(heap)));
    }

    RocksDbStateStoreFactory(RocksDbMemory memory, BatchHeap batchHeap) {
        this(new SharedMemory(memory, DirectIo.WHERE_POSSIBLE, false, RowCaching.ON, batchHeap));
    }

    RocksDbStateStoreFactory(SharedMemory shared) {
        this.shared = shared;
    }

    /**
     * {@inheritDoc}
     *
     * <p>Every byte of the checkpoint is read and compared with its manifest first. The live directory is locked against other
     * processes until the store is closed.
     */
    @Override
    public StateStore open(Path live, Optional<Path> checkpoint) {
        return open(live, checkpoint.map(this::verified), false);
    }

    @Override
    public StateStore resume(Path live, Optional<Path> checkpoint, Consumer<StateStoreException> onDamage) {
        Optional<CheckpointReader> skimmed = checkpoint.map(path -> CheckpointReader.skim(path, shared.io()));
        try {
            RocksDbStateStore store = open(live, skimmed, false);
            store.reportDamageTo(onDamage);
            return store;
        } catch (StateStoreException e) {
            checkpoint.ifPresent(this::verified); // If damage is the cause, this names the checkpoint's file.
            throw e;
        }
    }

    /** Opens a checkpoint where it lies, only to read it, even while another process owns it. */
    @Internal
    public StateStore openToRead(Path checkpoint) {
        try {
            StoreDatabase database = StoreDatabase.openReadOnly(shared, checkpoint);
            try {
                Position position = position(database, checkpoint);
                return new RocksDbStateStore(shared, database, checkpoint, position, List.of(), () -> {}).onlyReading();
            } catch (RocksDBException | RuntimeException e) {
                database.close();
                throw e;
            }
        } catch (RocksDBException e) {
            throw StoreErrors.failed("opening", checkpoint, e);
        }
    }

    /** A live directory that holds a checkpoint's files, and has not been opened yet. */
    record Filled(Position position, Supplier<RocksDbStateStore> toRead, Supplier<RocksDbStateStore> toWrite) {}

    /** Does the first half of {@link #resume}, which syncs no file. */
    Filled fill(Path live, Optional<Path> checkpoint, Consumer<StateStoreException> onDamage) {
        Optional<CheckpointReader> skimmed = checkpoint.map(path -> CheckpointReader.skim(path, shared.io()));
        Path directory = live.toAbsolutePath().normalize();
        if (!inUse.add(directory)) {
            throw new StateStoreException(directory + " is in use by another store of this process");
        }
        try (LiveDirectory claimed = LiveDirectory.claim(directory)) {
            if (skimmed.isPresent()) {
                skimmed.get().copyTo(claimed.path());
            }
        } catch (IOException e) {
            throw StoreErrors.failed("opening", directory, e);
        } finally {
            inUse.remove(directory);
        }
        Position position = positionOf(skimmed);
        List<FileEntry> inherited = tablesOf(skimmed);
        Function<Position, RocksDbStateStore> reading =
                at -> reopen(directory, at, inherited, true).onlyReading();
        UnaryOperator<RocksDbStateStore> reporting = store -> {
            store.reportDamageTo(onDamage);
            return store;
        };
        return new Filled(
                position,
                () -> reporting.apply(reading.apply(position).reopenedBy(reading)),
                () -> reporting.apply(reopen(directory, position, inherited, false)));
    }

    DirectIo io() {
        return shared.io();
    }

    private CheckpointReader verified(Path checkpoint) {
        return CheckpointReader.verify(checkpoint, shared.io());
    }

    @Override
    public boolean defersChecks(Path checkpoint) {
        return CheckpointReader.hasSkimmedFiles(checkpoint);
    }

    @Override
    public StateStore openToLoad(Path live) {
        return new LoadingStore(open(live, Optional.empty(), true));
    }

    private RocksDbStateStore open(Path live, Optional<CheckpointReader> checkpoint, boolean toLoad) {
        Path directory = live.toAbsolutePath().normalize();
        if (!inUse.add(directory)) {
            throw new StateStoreException(directory + " is in use by another store of this process");
        }
        try {
            return openClaimed(directory, checkpoint, toLoad);
        } catch (IOException | RocksDBException e) {
            inUse.remove(directory);
            throw StoreErrors.failed("opening", directory, e);
        } catch (RuntimeException e) {
            inUse.remove(directory);
            throw e;
        }
    }

    private RocksDbStateStore openClaimed(Path directory, Optional<CheckpointReader> checkpoint, boolean toLoad)
            throws IOException, RocksDBException {
        LiveDirectory live = LiveDirectory.claim(directory);
        try {
            if (checkpoint.isPresent()) {
                checkpoint.get().copyTo(directory);
            }
            StoreDatabase database = StoreDatabase.open(shared, directory, toLoad);
            try {
                return store(live, database, checkpoint);
            } catch (RocksDBException | RuntimeException e) {
                database.close();
                throw e;
            }
        } catch (IOException | RocksDBException | RuntimeException e) {
            live.close();
            throw e;
        }
    }

    private RocksDbStateStore store(LiveDirectory live, StoreDatabase database, Optional<CheckpointReader> checkpoint)
            throws RocksDBException {
        return store(live, database, positionOf(checkpoint), tablesOf(checkpoint));
    }

    private static List<FileEntry> tablesOf(Optional<CheckpointReader> checkpoint) {
        return checkpoint
                .map(reader -> reader.manifest().files().stream()
                        .filter(file -> CheckpointReader.isImmutable(file.name()))
                        .toList())
                .orElse(List.of());
    }

    private static Position positionOf(Optional<CheckpointReader> checkpoint) {
        return checkpoint.map(reader -> reader.manifest().position()).orElse(Position.START);
    }

    private RocksDbStateStore store(
            LiveDirectory live, StoreDatabase database, Position expected, List<FileEntry> inherited)
            throws RocksDBException {
        Path directory = live.path();
        Position found = position(database, live.path());
        if (!found.equals(expected)) {
            throw StoreErrors.damaged(live.path(), "opened at " + found + ", its manifest says " + expected);
        }
        return new RocksDbStateStore(shared, database, live.path(), found, inherited, () -> release(live))
                .reopenedBy(position -> reopen(directory, position, inherited));
    }

    /** On a full disk, the store serves reads and refuses writes, like one whose flush has failed. */
    private RocksDbStateStore reopen(Path directory, Position expected, List<FileEntry> inherited) {
        try {
            return reopen(directory, expected, inherited, false);
        } catch (StateStoreException e) {
            if (!DiskErrors.isDiskFull(e)) {
                throw e;
            }
            return reopen(directory, expected, inherited, true).refusingWrites(e);
        }
    }

    private RocksDbStateStore reopen(Path directory, Position expected, List<FileEntry> inherited, boolean readOnly) {
        if (!inUse.add(directory)) {
            throw new StateStoreException(directory + " is in use by another store of this process");
        }
        Deque<Runnable> undo = new ArrayDeque<>();
        try {
            LiveDirectory live = LiveDirectory.resume(directory);
            undo.push(() -> release(live));
            StoreDatabase database = readOnly
                    ? StoreDatabase.openReadOnly(shared, directory)
                    : StoreDatabase.open(shared, directory, false);
            undo.push(database::close);
            return store(live, database, expected, inherited);
        } catch (IOException | RocksDBException | RuntimeException e) {
            undo.forEach(Runnable::run);
            inUse.remove(directory);
            throw StoreErrors.failed("opening", directory, e);
        }
    }

    private static Position position(StoreDatabase database, Path directory) throws RocksDBException {
        try {
            return database.position(database.latest());
        } catch (CorruptFormatException e) {
            throw StoreErrors.damaged(directory, "opened without a position: " + e.getMessage(), e);
        }
    }

    private void release(LiveDirectory live) {
        try {
            live.close();
        } catch (IOException e) {
            throw new UncheckedIOException("closing " + live.path(), e);
        } finally {
            inUse.remove(live.path());
        }
    }

    /**
     * Verifies a checkpoint, for example one that was received from a peer, without opening it.
     *
     * @return the position that it holds
     * @throws StateStoreException if anything is missing, damaged or of an unknown version; names the file
     */
    public static Position verify(Path checkpoint) {
        return CheckpointReader.verify(checkpoint, DirectIo.WHERE_POSSIBLE)
                .manifest()
                .position();
    }

    /** Native bytes in use: cached blocks and rows, and memtables. */
    public long usedBytes() {
        return whileOpen(shared::usedBytes);
    }

    /** Returns how many lookups have found their block in the block cache. */
    public long cacheHits() {
        return whileOpen(shared.blocks()::hits);
    }

    /** Returns how many lookups had to read their block from the page cache or the disk, including those of compactions. */
    public long cacheMisses() {
        return whileOpen(shared.blocks()::misses);
    }

    /** Returns how many reads of an application's key the row cache has answered. */
    public long rowCacheHits() {
        return whileOpen(() -> shared.rows().map(RowCache::hits).orElse(0L));
    }

    /** Returns how many such reads the row cache has left to RocksDB, including those of keys that do not exist. */
    public long rowCacheMisses() {
        return whileOpen(() -> shared.rows().map(RowCache::misses).orElse(0L));
    }

    /** Returns the size of the overwritten rows that the row cache has yet to write to RocksDB. */
    public long dirtyBytes() {
        return whileOpen(
                () -> shared.rows().map(rows -> rows.dirtyBudget().rowBytes()).orElse(0L));
    }

    private long whileOpen(LongSupplier figure) {
        if (!guard.tryEnter()) {
            return 0;
        }
        try {
            return figure.getAsLong();
        } finally {
            guard.exit();
        }
    }

    /** Frees what the stores shared; they must be closed. */
    @Override
    public void close() {
        if (!inUse.isEmpty()) {
            throw new IllegalStateException("stores still open: " + inUse);
        }
        guard.close(shared::close);
    }

    @Override
    public void verify(Path checkpoint, LongConsumer bytesRead) {
        CheckpointReader.verify(checkpoint, shared.io(), bytesRead);
    }
}
