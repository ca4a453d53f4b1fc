package io.quorate.statemachine.rocksdb;

import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.app.StateView.Visitor;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.Staging;
import io.quorate.statemachine.store.StagingStore;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateSnapshot;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.wal.log.Bytes;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A store whose database is closed while it is not in use. RocksDB keeps no log, so it is flushed first. Every call and every snapshot
 * counts as a user, and the database is suspended only without users. Views stay valid across a suspension. Thread-safe.
 */
final class ReopeningStore implements ManagedStore, StagingStore {
    private static final long MIN_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long MAX_TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(2);
    private static final int TIMEOUT_GROWTH = 4;

    private final IdleStores all;
    private final StallClock stalls;
    private final BooleanSupplier quiet;
    private final BooleanSupplier backlog;
    private final Consumer<StateStoreException> failed;
    private final Function<Position, RocksDbStateStore> reopen;
    private final AtomicBoolean suspending = new AtomicBoolean();
    private volatile Position position;

    /** Whether a use has ended since the last {@link #isDue}. */
    private volatile boolean used = true;

    private volatile long unusedSinceNanos;

    /** Grows each time that a request soon needs the store again, so that a slow, steady load keeps it open. */
    private volatile long timeoutNanos = MIN_TIMEOUT_NANOS;

    // Changed only under this lock.
    private volatile Optional<RocksDbStateStore> database;
    private Optional<StateStoreException> ended = Optional.empty();
    private int users;
    private long uses;

    ReopeningStore(
            RocksDbStateStore first,
            IdleStores all,
            BooleanSupplier quiet,
            BooleanSupplier backlog,
            Consumer<StateStoreException> failed) {
        this.all = all;
        this.stalls = first.stalls();
        this.quiet = quiet;
        this.backlog = backlog;
        this.failed = failed;
        this.reopen = first.reopener();
        this.position = first.position();
        this.database = Optional.of(first);
    }

    private RocksDbStateStore acquire() {
        return tryAcquire().orElseGet(() -> {
            all.makeRoom();
            return resume();
        });
    }

    private synchronized Optional<RocksDbStateStore> tryAcquire() {
        if (database.isPresent()) {
            users++;
            uses++;
        }
        return database;
    }

    private synchronized void release() {
        users--;
        if (!used) {
            used = true;
        }
    }

    /** A failure is final: an application may catch the exception of a read, and what it then writes must not be stored. */
    private synchronized RocksDbStateStore resume() {
        if (database.isEmpty() && ended.isEmpty()) {
            try {
                database = Optional.of(all.inTurn(() -> reopen.apply(position)));
                timeoutNanos = !quiet.getAsBoolean() && all.now() - unusedSinceNanos < MAX_TIMEOUT_NANOS
                        ? Math.min(MAX_TIMEOUT_NANOS, TIMEOUT_GROWTH * timeoutNanos)
                        : MIN_TIMEOUT_NANOS;
                used = true;
                all.opened(this);
                database.get().failure().ifPresent(failed);
            } catch (RuntimeException e) {
                ended = Optional.of(
                        new StateStoreException("the idle store cannot be opened again: " + e.getMessage(), e));
                failed.accept(ended.get());
            }
        }
        return tryAcquire()
                .orElseThrow(() -> new StateStoreException(ended.get().getMessage(), ended.get()));
    }

    boolean isDue(long nowNanos, boolean crowded) {
        if (used) {
            unusedSinceNanos = nowNanos;
            used = false;
        }
        long allowedNanos = backlog.getAsBoolean() ? MAX_TIMEOUT_NANOS : timeoutNanos;
        return nowNanos - unusedSinceNanos >= (crowded ? MIN_TIMEOUT_NANOS : allowedNanos);
    }

    /** Closes the database unless it is in use. No user waits for the flush. */
    boolean suspend() {
        if (!suspending.compareAndSet(false, true)) {
            return false;
        }
        try {
            Optional<RocksDbStateStore> unused;
            long usesBefore;
            synchronized (this) {
                unused = database.filter(open -> users == 0 && !used);
                usesBefore = uses;
            }
            return unused.filter(RocksDbStateStore::settle).isPresent() && suspendUnlessUsed(usesBefore);
        } finally {
            suspending.set(false);
        }
    }

    private synchronized boolean suspendUnlessUsed(long usesBefore) {
        if (uses != usesBefore) {
            return false;
        }
        detach().ifPresent(RocksDbStateStore::close);
        return true;
    }

    private Optional<RocksDbStateStore> detach() {
        Optional<RocksDbStateStore> open = database;
        database = Optional.empty();
        all.closed(this);
        return open;
    }

    private <T> T call(Function<RocksDbStateStore, T> action) {
        RocksDbStateStore open = acquire();
        try {
            return action.apply(open);
        } finally {
            release();
        }
    }

    private void run(Consumer<RocksDbStateStore> action) {
        RocksDbStateStore open = acquire();
        try {
            action.accept(open);
        } finally {
            release();
        }
    }

    @Override
    public Position position() {
        return position;
    }

    @Override
    public StateView view(Keyspace keyspace) {
        return new StateView() {
            @Override
            public Optional<Bytes> get(Bytes key) {
                return call(open -> open.view(keyspace).get(key));
            }

            @Override
            public void scan(Bytes from, Optional<Bytes> to, Visitor visitor) {
                run(open -> open.view(keyspace).scan(from, to, visitor));
            }

            @Override
            public void scanReverse(Bytes from, Optional<Bytes> to, Visitor visitor) {
                run(open -> open.view(keyspace).scanReverse(from, to, visitor));
            }
        };
    }

    @Override
    public StateSnapshot snapshot() {
        RocksDbStateStore open = acquire();
        try {
            return new Held(open.snapshot());
        } catch (RuntimeException e) {
            release();
            throw e;
        }
    }

    private final class Held implements StateSnapshot {
        private final StateSnapshot snapshot;
        private final AtomicBoolean closed = new AtomicBoolean();

        Held(StateSnapshot snapshot) {
            this.snapshot = snapshot;
        }

        @Override
        public Position position() {
            return snapshot.position();
        }

        @Override
        public StateView view(Keyspace keyspace) {
            return snapshot.view(keyspace);
        }

        @Override
        public StateView uncachedView(Keyspace keyspace) {
            return snapshot.uncachedView(keyspace);
        }

        @Override
        public void close() {
            snapshot.close();
            if (closed.compareAndSet(false, true)) {
                release();
            }
        }
    }

    @Override
    public void write(StateBatch batch, Position next) {
        run(open -> {
            open.write(batch, next);
            position = next;
        });
    }

    @Override
    public Optional<Staging> stage() {
        RocksDbStateStore open = acquire();
        try {
            return Optional.of(open.stage(() -> {}, this::release));
        } catch (RuntimeException e) {
            release();
            throw e;
        }
    }

    @Override
    public Position checkpoint(Path directory) {
        return call(open -> open.checkpoint(directory));
    }

    @Override
    public long diskBytes() {
        return call(RocksDbStateStore::diskBytes);
    }

    @Override
    public void reclaim(long budgetBytes) {
        run(open -> open.reclaim(budgetBytes));
    }

    @Override
    public Map<Bytes, Bytes> fetch(List<Bytes> keys, Executor readers) {
        return call(open -> open.fetch(keys, readers));
    }

    @Override
    public void saveHotKeys() {
        database.ifPresent(RocksDbStateStore::saveHotKeys);
    }

    @Override
    public void warmUp() {
        run(RocksDbStateStore::warmUp);
    }

    @Override
    public long dirtyBytes() {
        return database.map(RocksDbStateStore::dirtyBytes).orElse(0L);
    }

    @Override
    public long unflushedBytes() {
        return database.map(RocksDbStateStore::unflushedBytes).orElse(0L);
    }

    @Override
    public StoreBacklog backlog() {
        return database.map(RocksDbStateStore::backlog).orElse(StoreBacklog.NONE);
    }

    @Override
    public void beginClose() {
        database.ifPresent(RocksDbStateStore::beginClose);
    }

    @Override
    public StallClock stalls() {
        return stalls;
    }

    @Override
    public boolean mayBeSparse() {
        return call(RocksDbStateStore::mayBeSparse);
    }

    @Override
    public void purge(long budgetBytes) {
        run(open -> open.purge(budgetBytes));
    }

    @Override
    public void compactIfSparse(long budgetBytes) {
        run(open -> open.compactIfSparse(budgetBytes));
    }

    @Override
    public void close() {
        Optional<RocksDbStateStore> open;
        synchronized (this) {
            ended = Optional.of(new StateStoreException("the state store is closed"));
            open = detach();
        }
        // This waits for scans, whose visitors may need the lock for a read.
        open.ifPresent(RocksDbStateStore::close);
    }
}
