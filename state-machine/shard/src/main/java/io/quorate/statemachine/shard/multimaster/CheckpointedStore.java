package io.quorate.statemachine.shard.multimaster;

import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.client.concurrent.SharedUse;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateSnapshot;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.statemachine.store.StateStoreFactory;
import io.quorate.statemachine.store.apply.CheckpointStorage;
import io.quorate.statemachine.store.apply.StatePins;
import io.quorate.statemachine.store.apply.StoreUpkeep;
import io.quorate.statemachine.store.health.DiskGuard;
import io.quorate.statemachine.store.health.ReplicaHealth;
import io.quorate.wal.engine.CopyRoom;
import io.quorate.wal.engine.ReplicaStore;
import io.quorate.wal.engine.StateCheckpoint;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * The store of a multi-master replica. Its checkpoints are numbered by this replica alone, because the states of such a shard have no
 * total order. Thread-safe as {@link ReplicaStore} describes.
 */
public final class CheckpointedStore implements ReplicaStore {
    static final Bytes POSITION = Bytes.utf8("multi-master/position");
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final StateStoreFactory stores;
    private final Path live;
    private final DiskGuard disk;
    private final ReplicaHealth health;

    /** Also the lock that keeps a checkpoint of the old state from being published after an install. */
    private final CheckpointStorage checkpoints;

    private final SharedUse use = new SharedUse();
    private final StatePins pins = new StatePins();
    private final StoreUpkeep upkeep;
    private final AtomicLong bytesSinceCheckpoint = new AtomicLong();
    private volatile Optional<StateStore> store = Optional.empty();

    /** Creates a store that holds nothing until {@link #restore}. */
    public CheckpointedStore(
            StateStoreFactory stores, Path live, Path checkpoints, DiskGuard disk, ReplicaHealth health) {
        this.stores = stores;
        this.live = live;
        this.checkpoints = new CheckpointStorage(checkpoints);
        this.upkeep = new StoreUpkeep(this.checkpoints);
        this.disk = disk;
        this.health = health;
    }

    private static class Keys implements View {
        private final StateView user;
        private final StateView system;

        Keys(Function<Keyspace, StateView> views) {
            this.user = views.apply(Keyspace.USER);
            this.system = views.apply(Keyspace.SYSTEM);
        }

        @Override
        public Optional<Bytes> get(Bytes key) {
            return user.get(key);
        }

        @Override
        public void scan(Bytes from, Optional<Bytes> to, BiPredicate<Bytes, Bytes> visitor) {
            user.scan(from, to, visitor::test);
        }

        @Override
        public Optional<Bytes> position() {
            return system.get(POSITION);
        }
    }

    private final class Frozen extends Keys implements Snapshot {
        private final StateSnapshot snapshot;

        Frozen(StateSnapshot snapshot) {
            super(snapshot::view);
            this.snapshot = snapshot;
        }

        @Override
        public void close() {
            try {
                snapshot.close();
            } finally {
                use.exit();
            }
        }
    }

    /** Returns the engine's view of a store that was opened from a checkpoint of such a replica. */
    public static View viewOf(StateStore store) {
        return new Keys(store::view);
    }

    private static ReadUnavailableException closed() {
        return new ReadUnavailableException(
                RejectReason.UNAVAILABLE, "the replica's state is closed or being replaced");
    }

    private StateStore open() {
        return store.orElseThrow(CheckpointedStore::closed);
    }

    public void useChecks(CheckpointStorage.Checks checks) {
        checkpoints.useChecks(checks);
    }

    StoreUpkeep upkeep() {
        return upkeep;
    }

    public StatePins pins() {
        return pins;
    }

    /** Returns a pinned state as the engine reads it; {@code pause} is as in {@link StatePins.Pin#scan}. */
    public static View viewOf(StatePins.Pin pin, LongConsumer pause) {
        return new View() {
            @Override
            public Optional<Bytes> get(Bytes key) {
                return pin.get(Keyspace.USER, key);
            }

            @Override
            public void scan(Bytes from, Optional<Bytes> to, BiPredicate<Bytes, Bytes> visitor) {
                pin.scan(from, to, visitor, pause);
            }

            @Override
            public Optional<Bytes> position() {
                return pin.get(Keyspace.SYSTEM, POSITION);
            }
        };
    }

    ReplicaHealth health() {
        return health;
    }

    long bytesSinceCheckpoint() {
        return bytesSinceCheckpoint.get();
    }

    @Override
    public void restore() throws IOException {
        try {
            store = Optional.of(stores.open(live, checkpoints.reload().map(StateCheckpoint::directory)));
            pins.opened(open());
            upkeep.opened(open());
        } catch (StateStoreException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public View latest() {
        return new Keys(open()::view);
    }

    @Override
    public Snapshot snapshot() {
        if (!use.tryEnter()) {
            throw closed();
        }
        try {
            return new Frozen(open().snapshot());
        } catch (RuntimeException e) {
            use.exit();
            throw e;
        }
    }

    @Override
    public void write(Map<Bytes, Optional<Bytes>> changes, Bytes position) {
        StateBatch batch = new StateBatch();
        changes.forEach((key, value) -> value.ifPresentOrElse(
                present -> batch.put(Keyspace.USER, key, present), () -> batch.delete(Keyspace.USER, key)));
        batch.put(Keyspace.SYSTEM, POSITION, position);
        StateStore open = open();
        open.write(batch, numbered(open.position().index() + 1));
        bytesSinceCheckpoint.addAndGet(batch.bytes());
    }

    private static Position numbered(long index) {
        return new Position(Lsn.ZERO, 0, index, 0);
    }

    private long nextNumber() throws IOException {
        return checkpoints.newest().map(StateCheckpoint::index).orElse(0L) + 1;
    }

    @Override
    public void checkpoint() throws IOException {
        synchronized (checkpoints) {
            if (!use.tryEnter()) {
                throw closed();
            }
            try {
                long covered = bytesSinceCheckpoint.get();
                if (open().position().index() >= 0) {
                    DurableFiles.createDirectories(checkpoints.directory());
                    Path staging = checkpoints.prepareStaging();
                    checkpoints.setShortOfSpace(disk.isFull());
                    if (upkeep.beginCheckpoint() || disk.isFull()) {
                        open().reclaim(disk.workingBytes());
                    }
                    open().checkpoint(staging);
                    checkpoints.publish(staging, numbered(nextNumber()));
                    bytesSinceCheckpoint.addAndGet(-covered);
                    checkpoints.reload();
                    checkpoints.deleteOld();
                }
            } finally {
                use.exit();
            }
        }
    }

    @Override
    public Optional<StateCheckpoint> newestCheckpoint() throws IOException {
        checkpoints.checks().sending();
        return checkpoints.newest();
    }

    @Override
    public Optional<Bytes> verify(Path received) throws IOException {
        return verify(received, false);
    }

    @Override
    public Optional<Bytes> verify(Path received, boolean filesChecked) throws IOException {
        Path scratch = received.resolveSibling(received.getFileName() + ".trial");
        try (StateStore trial = filesChecked
                ? stores.resume(scratch, Optional.of(received), damage -> {})
                : stores.open(scratch, Optional.of(received))) {
            return new Keys(trial::view).position();
        } catch (StateStoreException e) {
            throw new IOException(e.getMessage(), e);
        } finally {
            DurableFiles.deleteTree(scratch);
        }
    }

    @Override
    public void install(Path received) throws IOException {
        synchronized (checkpoints) {
            if (!use.beginReplacing(health::isClosing)) {
                throw new IOException("the replica is closing");
            }
            try {
                checkpoints.adopt(new StateCheckpoint(0, nextNumber(), received));
                free();
                restore();
                bytesSinceCheckpoint.set(0);
                checkpoints.deleteOld();
            } finally {
                use.endReplacing();
            }
        }
    }

    private void free() {
        pins.closing();
        Optional<StateStore> old = store;
        store = Optional.empty();
        old.ifPresent(StateStore::close);
    }

    @Override
    public Optional<String> diskFull() {
        return disk.isFull() ? Optional.of(disk.message()) : Optional.empty();
    }

    @Override
    public CopyRoom room() {
        return disk;
    }

    @Override
    public void failed(Throwable cause) {
        health.logFailed(cause);
    }

    @Override
    public void close() throws IOException {
        if (!use.close(CLOSE_TIMEOUT, this::free)) {
            throw new IOException("a query or a checkpoint still uses the state in " + live + "; try again");
        }
    }

    @Override
    public boolean takesDeletions() {
        return disk.takesDeletions();
    }

    @Override
    public boolean isCrowdedBy(long retainedBytes) {
        return disk.isCrowdedBy(retainedBytes);
    }
}
