package io.quorate.statemachine.rocksdb;

import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.app.StateView.Visitor;
import io.quorate.statemachine.store.KeyGaps;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.Staging;
import io.quorate.statemachine.store.StagingStore;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateSnapshot;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.wal.log.Bytes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A store that has not opened its database for writing yet. That opening syncs about ten files, all of which the next start wipes, and it
 * is most of what starting a shard costs. While the store is asleep, it reads its checkpoint's files without changing them, and holds
 * writes in memory. This loses nothing, because the log repeats every write after the checkpoint.
 *
 * <p>It wakes when the writes no longer fit, for a checkpoint, or to load its hot rows, and then passes all calls on. Snapshots stay valid across that.
 * Thread-safe. No visitor runs under the lock, so a slow reader never delays the writer.
 */
final class SleepingStore implements ManagedStore, StagingStore {
    static final long MAX_HELD_BYTES = 64 << 10;

    private static final int FIRST_PAGE_ROWS = 8;
    private static final int MAX_PAGE_ROWS = 2048;
    private static final long MAX_PAGE_BYTES = 256 << 10;

    private final Optional<Supplier<StateStore>> openToRead;
    private final Supplier<StateStore> openToWrite;
    private final Semaphore spareBytes;
    private final BooleanSupplier wakesToWarmUp;
    private final ReadWriteLock lock = new ReentrantReadWriteLock();

    /** The open snapshots that were taken asleep. */
    private final AtomicInteger snapshots = new AtomicInteger();

    private volatile HeldChanges held;
    private volatile Optional<StateStore> awake = Optional.empty();

    /** The application may have caught a failed read, so what it writes afterwards must not be stored. */
    private volatile Optional<StateStoreException> failure = Optional.empty();

    /** The checkpoint's rows while the store is asleep. Guarded by this. */
    private Optional<StateStore> reader = Optional.empty();

    /** The same rows in the woken database, for earlier snapshots. This and the next field are guarded by {@link #lock}. */
    private Optional<StateSnapshot> origin = Optional.empty();

    private boolean closed;

    /**
     * Both suppliers open the same directory at the checkpoint's position. Only one of their stores is open at a time.
     *
     * @param openToRead empty if there is no checkpoint
     * @param spareBytes the heap that all sleeping stores of the node share
     * @param wakesToWarmUp tells whether there are rows to load, and the disk has the room to open the database
     */
    SleepingStore(
            Position position,
            Optional<Supplier<StateStore>> openToRead,
            Supplier<StateStore> openToWrite,
            Semaphore spareBytes,
            BooleanSupplier wakesToWarmUp) {
        this.wakesToWarmUp = wakesToWarmUp;
        this.held = HeldChanges.none(position);
        this.openToRead = openToRead;
        this.openToWrite = openToWrite;
        this.spareBytes = spareBytes;
    }

    boolean isAsleep() {
        return awake.isEmpty();
    }

    /** Opens the checkpoint's files, if there are any. */
    synchronized Optional<StateStore> reader() {
        if (reader.isEmpty()) {
            reader = openToRead.map(Supplier::get);
        }
        return reader;
    }

    private synchronized void closeReader() {
        reader.ifPresent(StateStore::close);
        reader = Optional.empty();
    }

    private <T> T locked(Lock half, Supplier<T> action) {
        half.lock();
        try {
            if (closed) {
                throw new StateStoreException("the state store is closed");
            }
            return action.get();
        } finally {
            half.unlock();
        }
    }

    /** If the database cannot be opened, as on a full disk, the store stays asleep and can still be read. */
    private StateStore wake() {
        return awake.orElseGet(() -> locked(lock.writeLock(), () -> awake.orElseGet(this::openDatabase)));
    }

    private StateStore openDatabase() {
        checkNotFailed();
        closeReader();
        StateStore database = openToWrite.get();
        try {
            if (openToRead.isPresent() && snapshots.get() > 0) {
                origin = Optional.of(database.snapshot());
            }
            database.write(held.toBatch(), held.position());
        } catch (StateStoreException e) {
            failure = Optional.of(e);
            origin = Optional.empty();
            database.close();
            throw e;
        }
        awake = Optional.of(database);
        dropHeld();
        return database;
    }

    private void dropHeld() {
        spareBytes.release((int) held.heapBytes());
        held = HeldChanges.none(held.position());
    }

    private void checkNotFailed() {
        failure.ifPresent(before -> {
            throw new StateStoreException("the state store failed before, reopen it: " + before.getMessage(), before);
        });
    }

    @Override
    public Position position() {
        return awake.map(StateStore::position).orElseGet(() -> held.position());
    }

    @Override
    public void write(StateBatch batch, Position next) {
        checkNotFailed();
        // The read lock suffices, because one thread writes.
        if (awake.isPresent() || !locked(lock.readLock(), () -> isAsleep() && tryToHold(batch, next))) {
            wake().write(batch, next);
        }
    }

    @Override
    public Optional<Staging> stage() {
        return StagingStore.stage(wake());
    }

    private boolean tryToHold(StateBatch batch, Position next) {
        long bytes = HeldChanges.heapBytesOf(batch);
        boolean fits = held.heapBytes() + bytes <= MAX_HELD_BYTES && spareBytes.tryAcquire((int) bytes);
        if (fits) {
            held = held.with(batch, next);
        }
        return fits;
    }

    @Override
    public StateView view(Keyspace keyspace) {
        return new StateView() {
            @Override
            public Optional<Bytes> get(Bytes key) {
                return readLatest(keyspace, latest -> latest.get(key));
            }

            @Override
            public void scan(Bytes from, Optional<Bytes> to, Visitor visitor) {
                readLatest(keyspace, latest -> {
                    latest.scan(from, to, visitor);
                    return null;
                });
            }

            @Override
            public void scanReverse(Bytes from, Optional<Bytes> to, Visitor visitor) {
                readLatest(keyspace, latest -> {
                    latest.scanReverse(from, to, visitor);
                    return null;
                });
            }
        };
    }

    private <T> T readLatest(Keyspace keyspace, Function<StateView, T> reading) {
        if (awake.isPresent()) {
            return reading.apply(awake.get().view(keyspace));
        }
        try (StateSnapshot now = snapshot()) {
            return reading.apply(now.view(keyspace));
        } catch (StateStoreException e) {
            if (keyspace == Keyspace.USER) {
                failure = Optional.of(e);
            }
            throw e;
        }
    }

    @Override
    public StateSnapshot snapshot() {
        return awake.map(StateStore::snapshot)
                .orElseGet(() -> locked(
                        lock.readLock(),
                        () -> isAsleep() ? new Frozen(held) : awake.get().snapshot()));
    }

    /** A snapshot that was taken asleep. */
    private final class Frozen implements StateSnapshot {
        private final HeldChanges changes;
        private final AtomicBoolean released = new AtomicBoolean();

        Frozen(HeldChanges changes) {
            this.changes = changes;
            snapshots.incrementAndGet();
        }

        @Override
        public Position position() {
            return changes.position();
        }

        @Override
        public StateView view(Keyspace keyspace) {
            return view(keyspace, stored -> stored.view(keyspace));
        }

        @Override
        public StateView uncachedView(Keyspace keyspace) {
            return view(keyspace, stored -> stored.uncachedView(keyspace));
        }

        private StateView view(Keyspace keyspace, Function<StateSnapshot, StateView> scanned) {
            return changes.over(
                    new StateView() {
                        @Override
                        public Optional<Bytes> get(Bytes key) {
                            return locked(
                                    lock.readLock(),
                                    () -> checkpointed(keyspace).flatMap(rows -> rows.get(key)));
                        }

                        @Override
                        public void scan(Bytes from, Optional<Bytes> to, Visitor visitor) {
                            scanInPages(scanned, visitor, (rows, next, page) -> rows.scan(next.orElse(from), to, page));
                        }

                        @Override
                        public void scanReverse(Bytes from, Optional<Bytes> to, Visitor visitor) {
                            scanInPages(
                                    scanned,
                                    visitor,
                                    (rows, next, page) -> rows.scanReverse(
                                            from, next.map(KeyGaps::successor).or(() -> to), page));
                        }
                    },
                    keyspace);
        }

        /** The caller holds the read lock. */
        private Optional<StateView> checkpointed(Keyspace keyspace) {
            checkOpen();
            return isAsleep() ? reader().map(rows -> rows.view(keyspace)) : origin.map(rows -> rows.view(keyspace));
        }

        /** The caller holds the read lock. */
        private void withCheckpoint(Consumer<StateSnapshot> reading) {
            checkOpen();
            if (isAsleep()) {
                reader().ifPresent(rows -> {
                    try (StateSnapshot stored = rows.snapshot()) {
                        reading.accept(stored);
                    }
                });
            } else {
                origin.ifPresent(reading);
            }
        }

        private void checkOpen() {
            if (released.get()) {
                throw new StateStoreException("the snapshot is closed");
            }
        }

        private void scanInPages(Function<StateSnapshot, StateView> scanned, StateView.Visitor visitor, PageScan scan) {
            Optional<Bytes> next = Optional.empty();
            int rows = FIRST_PAGE_ROWS;
            do {
                Page page = new Page(rows);
                Optional<Bytes> first = next;
                locked(lock.readLock(), () -> {
                    withCheckpoint(stored -> scan.fill(scanned.apply(stored), first, page));
                    return page;
                });
                next = page.deliver(visitor);
                rows = Math.min(MAX_PAGE_ROWS, 4 * rows);
            } while (next.isPresent());
        }

        @Override
        public void close() {
            lock.readLock().lock();
            try {
                if (released.compareAndSet(false, true) && snapshots.decrementAndGet() == 0) {
                    origin.ifPresent(StateSnapshot::close);
                }
            } finally {
                lock.readLock().unlock();
            }
        }
    }

    private interface PageScan {
        /** @param first the page's first key; empty for the first page */
        void fill(StateView rows, Optional<Bytes> first, Page page);
    }

    /** The rows that a scan reads at once. */
    private static final class Page implements StateView.Visitor {
        private final List<Map.Entry<Bytes, Bytes>> rows = new ArrayList<>();
        private final int maxRows;
        private long bytes;
        private Optional<Bytes> next = Optional.empty();

        Page(int maxRows) {
            this.maxRows = maxRows;
        }

        @Override
        public boolean visit(Bytes key, Bytes value) {
            if (rows.size() == maxRows || bytes >= MAX_PAGE_BYTES) {
                next = Optional.of(key);
                return false;
            }
            bytes += key.length() + value.length();
            return rows.add(Map.entry(key, value));
        }

        /** Returns the first key of the next page, if there is one and the visitor wants it. */
        Optional<Bytes> deliver(StateView.Visitor visitor) {
            for (Map.Entry<Bytes, Bytes> row : rows) {
                if (!visitor.visit(row.getKey(), row.getValue())) {
                    return Optional.empty();
                }
            }
            return next;
        }
    }

    @Override
    public Position checkpoint(Path directory) {
        checkNotFailed();
        return wake().checkpoint(directory);
    }

    @Override
    public long diskBytes() {
        return locked(
                lock.readLock(),
                () -> awake.or(this::reader).map(StateStore::diskBytes).orElse(0L));
    }

    @Override
    public void reclaim(long budgetBytes) {
        wake().reclaim(budgetBytes);
    }

    private Optional<ManagedStore> managed() {
        return awake.filter(ManagedStore.class::isInstance).map(ManagedStore.class::cast);
    }

    @Override
    public Map<Bytes, Bytes> fetch(List<Bytes> keys, Executor readers) {
        return managed().map(store -> store.fetch(keys, readers)).orElse(Map.of());
    }

    @Override
    public void saveHotKeys() {
        managed().ifPresent(ManagedStore::saveHotKeys);
    }

    @Override
    public void warmUp() {
        if (wakesToWarmUp.getAsBoolean() && wake() instanceof ManagedStore store) {
            store.warmUp();
        }
    }

    @Override
    public long dirtyBytes() {
        return managed().map(ManagedStore::dirtyBytes).orElse(0L);
    }

    @Override
    public long unflushedBytes() {
        return managed().map(ManagedStore::unflushedBytes).orElse(0L);
    }

    @Override
    public StoreBacklog backlog() {
        return managed().map(ManagedStore::backlog).orElse(StoreBacklog.NONE);
    }

    @Override
    public void beginClose() {
        managed().ifPresent(ManagedStore::beginClose);
    }

    @Override
    public StallClock stalls() {
        return managed().map(ManagedStore::stalls).orElseGet(StallClock::new);
    }

    @Override
    public boolean mayBeSparse() {
        return wake() instanceof ManagedStore store && store.mayBeSparse();
    }

    @Override
    public void purge(long budgetBytes) {
        if (wake() instanceof ManagedStore store) {
            store.purge(budgetBytes);
        }
    }

    @Override
    public void compactIfSparse(long budgetBytes) {
        managed().ifPresent(store -> store.compactIfSparse(budgetBytes));
    }

    @Override
    public void close() {
        lock.writeLock().lock();
        try {
            closed = true;
            closeReader();
            dropHeld();
        } finally {
            lock.writeLock().unlock();
        }
        // This waits for scans, whose visitors may need the lock for a read.
        awake.ifPresent(StateStore::close);
    }
}
