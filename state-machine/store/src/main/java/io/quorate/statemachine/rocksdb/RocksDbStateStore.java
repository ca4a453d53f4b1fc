package io.quorate.statemachine.rocksdb;

import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.rocksdb.CheckpointManifest.FileEntry;
import io.quorate.statemachine.store.DeletedRanges;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.Staging;
import io.quorate.statemachine.store.StagingStore;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateSnapshot;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.wal.io.DiskErrors;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;

/**
 * A replica's state in a RocksDB that keeps no log of its own. One thread writes; anything else comes from any thread, closing
 * included.
 */
final class RocksDbStateStore implements ManagedStore, StagingStore, WriteBufferBudget.Holder, CompactionPace.Demand {
    private static final long PACE_EVERY_BYTES = 1 << 20;
    private static final long MIN_DELAY_NANOS = 1_000_000;
    private static final long MAX_DELAY_NANOS = 1_000_000_000;
    private static final long QUIET_NANOS = 50_000_000;
    private static final long MAX_COMPACTION_WAIT_NANOS = 5_000_000_000L;
    /** Less than this is left to RocksDB's ordinary compactions. */
    private static final long MIN_DEAD_BYTES = 8 << 20;

    private static final int MAX_RECLAIM_ROUNDS = 4;
    /** For a store that no node manages. */
    static final long DEFAULT_RESERVE_BYTES = 64 << 20;

    /** After each new range tombstone, the next read sorts all those of the memtable again. A flush ends that. */
    private static final int RANGES_PER_FLUSH = 256;

    private final StoreDatabase database;
    private final Path directory;
    private final WriteBufferBudget budget;
    private final CompactionPace pace;
    private final CheckpointWriter checkpoints;
    private final Runnable onClosed;
    private Function<Position, RocksDbStateStore> reopener;
    private final NativeGuard guard;
    /** Held by the thread that writes a batch, and by one that writes dirty rows back. It guards the next two fields and the shaper. */
    private final Lock writeLock = new ReentrantLock(true);

    private BatchEncoder encoder = new BatchEncoder();
    private int rangesSinceFlush;

    private final AtomicLong bytesSincePaced = new AtomicLong();
    private final long bufferBytes;
    private final WriteBack writeBack;
    private final Optional<HotKeys> hotKeys;

    private final BatchHeap batchHeap;
    /** Held while a checkpoint is made, and while the database has parts of a batch. */
    private final Semaphore wholeState = new Semaphore(1, true);

    private volatile Optional<StagedParts> staged = Optional.empty();
    private volatile Optional<Thread> partsWriter = Optional.empty();
    private volatile Optional<BatchHeap.Share> heapShare = Optional.empty();
    private LongSupplier freeDiskBytes;
    private volatile long reserveBytes = DEFAULT_RESERVE_BYTES;

    private final ParallelReads reads;
    private final StoreShaper shaper;
    // A reopened store takes these two over before it is used.
    private StallClock stalls = new StallClock();
    private DeadBytes dead = new DeadBytes();
    private volatile StoreBacklog lastBacklog = StoreBacklog.NONE;
    private volatile boolean compacting;
    private volatile boolean reclaiming;
    private volatile boolean hurried;
    private volatile boolean readOnly;
    private volatile boolean closing;
    private final Set<RocksDbSnapshot> snapshots = ConcurrentHashMap.newKeySet();
    private volatile Position position;
    /** The write, flush or read by the application that failed: what it left is unknown, so no write follows it. */
    private volatile StateStoreException failure;

    private volatile Consumer<StateStoreException> onDamage = damage -> {};

    /**
     * Takes over the database.
     *
     * @param position that it holds
     * @param inherited files of the checkpoint that it was opened from
     * @param onClosed run when all is freed
     */
    RocksDbStateStore(
            SharedMemory shared,
            StoreDatabase database,
            Path directory,
            Position position,
            List<FileEntry> inherited,
            Runnable onClosed) {
        this.database = database;
        this.directory = directory;
        this.shaper = new StoreShaper(shared, database, directory);
        this.reads = new ParallelReads(database, () -> shared.prefersRows() && shaper.hasWholeFilters());
        this.budget = shared.budget();
        this.pace = shared.pace();
        this.batchHeap = shared.batchHeap();
        this.freeDiskBytes = () -> directory.toFile().getUsableSpace();
        this.position = position;
        this.onClosed = onClosed;
        this.guard = new NativeGuard("state store " + directory);
        this.checkpoints = new CheckpointWriter(shared, database.db(), directory, inherited);
        this.bufferBytes = shared.shardBufferBytes();
        this.writeBack = new WriteBack(database.rows(), writeLock, new Backlog(), this::spareDiskBytes);
        this.hotKeys = shared.rows().map(cache -> new HotKeys(database, cache, writeLock, directory));
        budget.add(this);
        pace.update(this);
    }

    void reportDamageTo(Consumer<StateStoreException> listener) {
        onDamage = listener;
    }

    StateStoreException failed(String doing, RocksDBException cause) {
        return reported(StoreErrors.failed(doing, directory, cause));
    }

    private StateStoreException reported(StateStoreException problem) {
        if (DiskErrors.isPermanentDamage(problem)) {
            onDamage.accept(problem);
        }
        return problem;
    }

    /** Sets what opens the same directory again after the close, at the position that it must hold. */
    RocksDbStateStore reopenedBy(Function<Position, RocksDbStateStore> opener) {
        reopener = opener;
        return this;
    }

    Function<Position, RocksDbStateStore> reopener() {
        Consumer<StateStoreException> listener = onDamage;
        StallClock stallsSoFar = stalls;
        DeadBytes deadSoFar = dead;
        long reserve = reserveBytes;
        return reopener.andThen(reopened -> {
            reopened.reportDamageTo(listener);
            reopened.stalls = stallsSoFar;
            reopened.dead = deadSoFar;
            return reopened.leavingFree(reserve);
        });
    }

    RocksDbStateStore refusingWrites(StateStoreException cause) {
        failure = cause;
        budget.remove(this);
        return this;
    }

    /** Notes that the database was opened only for reading, so that it is never flushed. */
    RocksDbStateStore onlyReading() {
        readOnly = true;
        budget.remove(this);
        return this;
    }

    Optional<StateStoreException> failure() {
        return Optional.ofNullable(failure);
    }

    /** Flushes, and returns true if a close would lose neither an earlier write nor the work of a compaction. */
    boolean settle() {
        if (readOnly) {
            return failure == null;
        }
        if (failure != null || !guard.tryEnter()) {
            return false;
        }
        try {
            writeBack.suspend();
            database.flush(true);
            return !database.isCompacting();
        } catch (RocksDBException e) {
            failure = failed("flushing", e);
            return false;
        } catch (StateStoreException closedOrInterrupted) {
            return false;
        } finally {
            writeBack.resume();
            guard.exit();
        }
    }

    StoreDatabase database() {
        return database;
    }

    NativeGuard guard() {
        return guard;
    }

    @Override
    public Position position() {
        return position;
    }

    @Override
    public StateView view(Keyspace keyspace) {
        return new RocksDbView(database, cause -> readFailed(keyspace, cause), keyspace, guard);
    }

    /** Returns the view from which the thread that writes reads its own parts. */
    StateView writersView(Keyspace keyspace, Snapshot snapshot, ReadOptions options) {
        return new RocksDbView(
                database, cause -> readFailed(keyspace, cause), keyspace, guard, options, Optional.of(snapshot), true);
    }

    /** An application that catches the failure in apply reaches an outcome that no other replica has, which must not be stored. */
    private StateStoreException readFailed(Keyspace keyspace, RocksDBException cause) {
        StateStoreException problem = failed("reading", cause);
        if (keyspace == Keyspace.USER) {
            failure = problem;
        }
        return problem;
    }

    @Override
    public StateSnapshot snapshot() {
        guard.enter();
        try {
            RocksDbSnapshot snapshot = new RocksDbSnapshot(this, database, directory);
            snapshots.add(snapshot);
            return snapshot;
        } catch (RocksDBException e) {
            throw failed("taking a snapshot of", e);
        } finally {
            guard.exit();
        }
    }

    /** A snapshot is no longer needed; a no-op if the store was closed, which freed it. */
    void release(RocksDbSnapshot snapshot) {
        if (!guard.tryEnter()) {
            return;
        }
        try {
            snapshot.release();
            snapshots.remove(snapshot);
        } finally {
            guard.exit();
        }
    }

    @Override
    public void write(StateBatch batch, Position newPosition) {
        DeletedRanges ranges = rangesToDelete();
        write(ranges, batch, true, user -> encoder.encode(ranges, user, batch, newPosition), publishing(newPosition));
    }

    /** Writes one keyspace of a batch, and no position: the store is that of no position until the next whole write. */
    void writeAhead(StateBatch batch, Keyspace keyspace) {
        DeletedRanges ranges = rangesToDelete();
        write(ranges, batch, false, all -> encoder.encode(ranges, batch, keyspace), publishing(position));
    }

    private DeletedRanges rangesToDelete() {
        return staged.map(StagedParts::beforeWrite).orElse(DeletedRanges.NONE);
    }

    @Override
    public Optional<Staging> stage() {
        return Optional.of(stage(() -> {}, () -> {}));
    }

    Staging stage(Runnable beforeFirstPart, Runnable afterClose) {
        if (partsWriter.isPresent()) {
            throw new IllegalStateException("state store " + directory + " holds parts of an unfinished batch");
        }
        heapShare.ifPresent(BatchHeap.Share::release); // An earlier batch may have been abandoned.
        heapShare = Optional.of(batchHeap.newShare());
        staged = Optional.of(
                new StagedParts(this, database.committed(), directory, heapShare.get(), beforeFirstPart, afterClose));
        return staged.get();
    }

    /** Waits for the checkpoint that is being made, and lets none begin before {@link #stagingEnded}. */
    void excludeCheckpoints() {
        awaitWholeState();
        partsWriter = Optional.of(Thread.currentThread());
    }

    void stagingEnded(boolean excludedCheckpoints) {
        staged = Optional.empty();
        if (excludedCheckpoints) {
            partsWriter = Optional.empty();
            wholeState.release();
        }
    }

    private void awaitWholeState() {
        if (partsWriter.filter(Thread.currentThread()::equals).isPresent()) {
            throw new IllegalStateException("a checkpoint of " + directory + " would wait for its caller's batch");
        }
        try {
            while (!wholeState.tryAcquire(QUIET_NANOS, TimeUnit.NANOSECONDS)) {
                guard.checkOpen();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StateStoreException("interrupted while waiting for state store " + directory, e);
        }
    }

    long freeDiskBytes() {
        return freeDiskBytes.getAsLong();
    }

    private long spareDiskBytes() {
        return freeDiskBytes() - reserveBytes;
    }

    /** Returns the free space that a large entry must leave. */
    long reserveBytes() {
        return reserveBytes;
    }

    RocksDbStateStore leavingFree(long bytes) {
        reserveBytes = bytes;
        return this;
    }

    void measureDiskWith(LongSupplier freeBytes) {
        freeDiskBytes = freeBytes;
    }

    void writePart(DeletedRanges ranges, StateBatch part, byte[] encoded) {
        write(ranges, part, false, all -> encoded, () -> {});
    }

    private Runnable publishing(Position newPosition) {
        return () -> {
            staged.ifPresent(StagedParts::afterWrite);
            position = newPosition;
        };
    }

    /** @param encode as for {@link StoreDatabase#write} */
    private void write(
            DeletedRanges ranges,
            StateBatch batch,
            boolean mayDefer,
            Function<Map<Bytes, Optional<Bytes>>, byte[]> encode,
            Runnable publish) {
        guard.enter();
        try {
            long bytes;
            writeLock.lock();
            try {
                checkNotFailed();
                int changedRows = batch.changes(Keyspace.USER).size();
                long spareBytes = mayDefer ? writeBack.beforeBatch(changedRows) : RowWrites.WRITE_THROUGH;
                StoreDatabase.Written written = database.write(
                        ranges, batch, spareBytes, counting(ranges).andThen(encode), stalls);
                publish.run();
                wrote(batch, written);
                bytes = written.bytes() + writeBackAfter(changedRows);
            } finally {
                writeLock.unlock();
            }
            pace(bytes, stalls);
        } catch (RocksDBException e) {
            failure = failed("writing to", e);
            throw failure;
        } finally {
            guard.exit();
        }
    }

    /** The batch has succeeded by now, so a failure is left to the next one. */
    private long writeBackAfter(int changedRows) {
        try {
            return failure == null ? writeBack.afterBatch(changedRows) : 0;
        } catch (RocksDBException e) {
            failure = failed("writing to", e);
            return 0;
        }
    }

    /** Returns a step that notes what a write frees, before RocksDB gets it. */
    private UnaryOperator<Map<Bytes, Optional<Bytes>>> counting(DeletedRanges ranges) {
        return changes -> {
            dead.beforeWrite(changes, database::rowBytes);
            for (DeletedRanges.Range range : ranges.all()) {
                dead.beforeDeletion(database.shareOfTables(range), range.rowBytes());
                rangesSinceFlush++;
            }
            return changes;
        };
    }

    private void wrote(StateBatch batch, StoreDatabase.Written written) throws RocksDBException {
        if (written.bytes() > BatchEncoder.KEPT_BYTES) {
            encoder = new BatchEncoder(); // The store may stay idle, and must not keep a large array meanwhile.
        }
        if (rangesSinceFlush >= RANGES_PER_FLUSH) {
            rangesSinceFlush = 0;
            flush(false);
        }
        database.blobs().wrote(batch, written.bytes());
        shaper.wrote(written.bytes(), written.rows());
    }

    /** Waits if flushes or compactions lag. A leader has only a few entries in flight, so a slower apply slows its clients. */
    private void pace(long writtenBytes, StallClock clock) {
        budget.wrote(writtenBytes, clock);
        long unpaced = bytesSincePaced.addAndGet(writtenBytes);
        if (unpaced >= PACE_EVERY_BYTES || lastBacklog.delayNanos(unpaced) >= MIN_DELAY_NANOS) {
            pace.update(this);
            long nanos = lastBacklog.delayNanos(bytesSincePaced.getAndSet(0));
            if (nanos > 0) {
                clock.setWaiting(true, System.nanoTime());
                LockSupport.parkNanos(Math.min(nanos, MAX_DELAY_NANOS));
                clock.setWaiting(false, System.nanoTime());
            }
        }
    }

    private final class Backlog implements WriteBack.Store {
        @Override
        public int writeBack(int maxRows) throws RocksDBException {
            checkNotFailed();
            StoreDatabase.Written written = database.writeBack(maxRows, encoder, stalls);
            wrote(new StateBatch(), written);
            return written.bytes();
        }

        /** RocksDB would stall all writes at three buffers, so this stays below two. */
        @Override
        public void awaitRoom(int writtenBytes) {
            pace(writtenBytes, new StallClock());
            guard.checkOpen();
            while (memtableBytes() > bufferBytes / 2 * 3 && isFlushing() && !isStopped()) {
                LockSupport.parkNanos(MIN_DELAY_NANOS);
            }
        }

        private boolean isStopped() {
            guard.checkOpen();
            return failure != null
                    || database.hasFailedInBackground()
                    || Thread.currentThread().isInterrupted();
        }

        @Override
        public boolean isHurried() {
            return closing;
        }
    }

    @Override
    public StallClock stalls() {
        return stalls;
    }

    @Override
    public Map<Bytes, Bytes> fetch(List<Bytes> keys, Executor readers) {
        guard.enter();
        try {
            return reads.fetch(keys, readers);
        } catch (RocksDBException e) {
            throw failed("reading", e);
        } finally {
            guard.exit();
        }
    }

    private void checkNotFailed() {
        StateStoreException before = failure;
        if (before != null) {
            throw new StateStoreException(
                    "state store " + directory + " failed before, reopen it: " + before.getMessage(), before);
        }
    }

    @Override
    public long memtableBytes() {
        if (!guard.tryEnter()) {
            return 0;
        }
        try {
            return database.memtableBytes();
        } catch (RocksDBException e) {
            failure = StoreErrors.failed("asking for the memory of", directory, e);
            return 0;
        } finally {
            guard.exit();
        }
    }

    @Override
    public long unflushedBytes() {
        return memtableBytes() + dirtyBytes();
    }

    @Override
    public long dirtyBytes() {
        return database.rows().dirtyBytes();
    }

    @Override
    public void saveHotKeys() {
        if (readOnly || !guard.tryEnter()) {
            return;
        }
        try {
            hotKeys.ifPresent(keys -> keys.saveIfChanged(closing, spareDiskBytes(), guard::checkOpen));
        } finally {
            guard.exit();
        }
    }

    @Override
    public void warmUp() {
        guard.enter();
        try {
            hotKeys.ifPresent(keys -> keys.load(guard::checkOpen));
        } finally {
            guard.exit();
        }
    }

    @Override
    public long neededBytesPerSecond() {
        long rate = CompactionPace.rateFor(backlog());
        if (reclaiming || hurried) {
            return CompactionPace.MAX_BYTES_PER_SECOND;
        }
        return compacting ? Math.max(CompactionPace.AFTER_DELETIONS, rate) : rate;
    }

    @Override
    public StoreBacklog backlog() {
        if (!guard.tryEnter()) {
            return StoreBacklog.NONE;
        }
        try {
            lastBacklog = database.backlog(shaper.shape().mergedTables());
            return lastBacklog;
        } catch (RocksDBException e) {
            failure = StoreErrors.failed("counting the tables of", directory, e);
            return StoreBacklog.NONE;
        } finally {
            guard.exit();
        }
    }

    @Override
    public boolean isFlushing() {
        if (!guard.tryEnter()) {
            return true;
        }
        try {
            return database.isFlushing();
        } catch (RocksDBException e) {
            failure = StoreErrors.failed("asking for flushes of", directory, e);
            return true;
        } finally {
            guard.exit();
        }
    }

    @Override
    public void flush(boolean wait) {
        if (!guard.tryEnter()) {
            return;
        }
        try {
            shaper.flushedEarly();
            database.flush(wait);
            pace.update(this);
        } catch (RocksDBException e) {
            failure = failed("flushing", e);
        } finally {
            guard.exit();
        }
    }

    @Override
    public Position checkpoint(Path target) {
        guard.enter();
        try {
            return writeCheckpoint(target);
        } catch (StateStoreException e) {
            throw reported(e);
        } finally {
            guard.exit();
        }
    }

    private Position writeCheckpoint(Path target) {
        checkNotFailed();
        try {
            writeDirtyRows();
            pace.update(this);
            shaper.flushedEarly();
            finishCompactionsWhileQuiet();
            database.blobs().adjustCollection(freeDiskBytes() / 2);
            awaitWholeState();
            try {
                checkNotFailed();
                return checkpoints.write(target, this::checkNotFailed);
            } finally {
                wholeState.release();
                database.committed()
                        .closeSpareCursor(); // A scan that no write has followed pins what was just flushed.
            }
        } catch (RocksDBException e) {
            throw failed("collecting the garbage of", e);
        } finally {
            writeBack.resume();
        }
    }

    /** As {@link WriteBack#suspend}. */
    private void writeDirtyRows() {
        try {
            writeBack.suspend();
        } catch (RocksDBException e) {
            failure = failed("writing to", e);
            throw failure;
        }
    }

    /**
     * Lets compactions end at full speed before a checkpoint, for a short time and only while nothing is written. A quiet shard makes no
     * later checkpoint, so this one would keep their input on the disk, and each restart would repeat them.
     */
    private void finishCompactionsWhileQuiet() throws RocksDBException {
        if (readOnly || closing || compacting || lastBacklog.levelZeroTables() < lastBacklog.mergedTables() - 1) {
            return;
        }
        Position began = position;
        flush(true);
        long deadline = System.nanoTime() + MAX_COMPACTION_WAIT_NANOS;
        try {
            while (failure == null && database.isCompacting() && deadline - System.nanoTime() > 0) {
                guard.checkOpen();
                LockSupport.parkNanos(QUIET_NANOS);
                if (closing || !position.equals(began) || Thread.currentThread().isInterrupted()) {
                    break;
                }
                hurried = true;
                pace.update(this);
            }
        } finally {
            hurried = false;
            pace.update(this);
        }
        checkNotFailed();
    }

    @Override
    public long diskBytes() {
        guard.enter();
        try {
            return database.diskBytes();
        } catch (RocksDBException e) {
            throw StoreErrors.failed("asking for the size of", directory, e);
        } finally {
            guard.exit();
        }
    }

    @Override
    public boolean mayBeSparse() {
        guard.enter();
        try {
            long diskBytes = database.diskBytes();
            if (dead.lacksHistory() && diskBytes >= MIN_DEAD_BYTES) {
                dead.raiseTo(database.totals().deadBytes());
            }
            if (dead.hasUncountedRanges()) {
                dead.countRanges(database.totals());
            }
            long deadBytes = dead.estimate();
            return dead.wereReleased(database.oldestSequence())
                    || database.blobs().wantReclaim(dead.inRanges(), MIN_DEAD_BYTES)
                    || deadBytes >= Math.max(MIN_DEAD_BYTES, diskBytes / 4)
                            && deadBytes >= database.totals().bytes() / 3;
        } catch (RocksDBException e) {
            throw failed("asking for the size of", e);
        } finally {
            guard.exit();
        }
    }

    @Override
    public void compactIfSparse(long budgetBytes) {
        compacting = true;
        try {
            compact(budgetBytes);
        } finally {
            compacting = false;
        }
    }

    @Override
    public void reclaim(long budgetBytes) {
        reclaiming = true;
        try {
            compact(budgetBytes);
            // The next checkpoint would keep what was deleted meanwhile, and may be the last.
            for (int round = 1; round < MAX_RECLAIM_ROUNDS && (dead.estimate() > 0 || mayBeSparse()); round++) {
                compact(Math.min(budgetBytes, freeDiskBytes() / 2));
            }
        } finally {
            reclaiming = false;
        }
    }

    @Override
    public void purge(long budgetBytes) {
        guard.enter();
        compacting = true;
        try {
            writeDirtyRows();
            checkNotFailed();
            if (hotKeys.isPresent()) {
                hotKeys.get().erase();
            } else {
                HotKeyFile.delete(directory);
            }
            pace.update(this);
            database.purge(budgetBytes, guard::checkOpen);
        } catch (IOException e) {
            throw StoreErrors.failed("purging", directory, e);
        } catch (RocksDBException e) {
            throw failed("compacting", e);
        } finally {
            writeBack.resume();
            compacting = false;
            guard.exit();
        }
    }

    private void compact(long budgetBytes) {
        guard.enter();
        try {
            checkNotFailed();
            long latest = database.db().getLatestSequenceNumber();
            long oldest = database.oldestSequence();
            boolean mayBeKept = oldest < latest && !dead.wereReleased(oldest);
            long bytesBefore = database.diskBytes();
            dead.reset();
            pace.update(this);
            database.reclaim(budgetBytes, guard::checkOpen);
            if (mayBeKept && database.diskBytes() > bytesBefore / 4 * 3) {
                dead.keptBySnapshots(latest);
            }
        } catch (RocksDBException e) {
            throw failed("compacting", e);
        } finally {
            guard.exit();
        }
    }

    @Override
    public void beginClose() {
        closing = true;
    }

    /** Waits for reads, writes and checkpoints under way; scans end with an exception. A second call does nothing. */
    @Override
    public void close() {
        guard.close(this::cancelCompaction, () -> {
            budget.remove(this);
            heapShare.ifPresent(BatchHeap.Share::release);
            snapshots.forEach(RocksDbSnapshot::release);
            database.close();
            onClosed.run();
        });
    }

    private void cancelCompaction() {
        if (compacting) {
            database.db().cancelAllBackgroundWork(false);
        }
    }
}
