package io.quorate.statemachine.shard.own;

import io.quorate.statemachine.app.ApplyContext;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.concurrent.DaemonThreads;
import io.quorate.statemachine.concurrent.SharedUse;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.statemachine.own.OwnState;
import io.quorate.statemachine.own.StatefulApplication;
import io.quorate.statemachine.replica.ExternalState;
import io.quorate.statemachine.replica.StateCopy;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateSnapshot;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.topology.ShardId;
import io.quorate.wal.files.FileCheckpoint;
import io.quorate.wal.files.FileList;
import io.quorate.wal.files.FileRows;
import io.quorate.wal.files.ImmutableFiles;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.UnsupportedVersionException;
import io.quorate.wal.log.VersionRange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pairs an application's own state with the store that holds the position, the sessions and the slots. Thread-safe.
 *
 * <p>Invariant: while the write lock is free, both parts are at the same position, or the application's state is marked unusable.
 */
public final class OwnStateStore implements StateStore, ExternalState {
    private static final Logger log = LoggerFactory.getLogger(OwnStateStore.class);
    private static final Bytes DIGEST_KEY = Bytes.utf8("digest");

    /** Readers share their threads with other shards, so they give up on a long save. */
    private static final long LOCK_SECONDS = 2;

    private record Cut(StateSnapshot rows, OwnState.Saver saver) {}

    private final StateStore rows;
    private final StatefulApplication application;
    private final ShardId shard;
    private final int firstVersion;
    private final Path live;
    private final ImmutableFiles immutable;
    private final ReadWriteLock lock = new ReentrantReadWriteLock(true);
    private final SharedUse use = new SharedUse();
    private final AtomicBoolean closed = new AtomicBoolean();

    /** Held for a whole save, and taken before the lock. */
    private final Object saving = new Object();

    /** The fields from here on are guarded by the lock. */
    private Instance instance;

    private int applyVersion;

    private Optional<String> unusable = Optional.empty();
    private Optional<Bytes> digest = Optional.empty();

    /** The states that a copy has replaced. They hold no entry, and a save may still be reading them. */
    private final List<Instance> replaced = new ArrayList<>();

    private record Instance(OwnState state, Path directory) {}

    private interface Filler {
        void fill(Path directory) throws IOException;
    }

    OwnStateStore(StateStore rows, OwnStores stores, Path live, Optional<FileCheckpoint> saved) {
        this.rows = rows;
        this.application = stores.application();
        this.shard = stores.shard();
        this.firstVersion = stores.firstVersion();
        this.live = live.toAbsolutePath();
        this.immutable = new ImmutableFiles(application::isImmutable);
        int version = storedVersion().orElse(firstVersion);
        if (saved.isPresent() && !isPartial()) {
            open(version, directory -> saved.get().restore(directory, immutable));
        } else { // An empty state has no format. Whether the replica may apply entries is checked elsewhere.
            open(Math.max(application.oldestVersion(), Math.min(application.version(), version)), directory -> {});
        }
    }

    private Optional<Integer> storedVersion() {
        return StateCopy.versionsOf(rows.view(Keyspace.SYSTEM)).map(LogVersions::applyVersion);
    }

    /** In the middle of a copy, the rows may have another version than the saved files, which the copy replaces anyway. */
    private boolean isPartial() {
        try (StateSnapshot snapshot = rows.snapshot()) {
            return StateCopy.isPartial(snapshot);
        }
    }

    private void open(int version, Filler filler) {
        if (version < application.oldestVersion() || version > application.version()) {
            throw new UnsupportedVersionException(
                    "the save is of apply version " + version + ", but this replica supports apply versions "
                            + new VersionRange(application.oldestVersion(), application.version())
                            + "; start it with a build that has this version");
        }
        Path directory = scratch("own-");
        try {
            filler.fill(Files.createDirectories(directory));
            instance = new Instance(OwnStores.openState(application, shard, directory, version), directory);
            applyVersion = version;
        } catch (Exception | Error e) {
            delete(directory);
            throw failed("open", e);
        }
    }

    /** No name is used twice, so an instance that hangs past its close cannot write into its successor's files. */
    private Path scratch(String prefix) {
        return live.resolve(prefix + UUID.randomUUID());
    }

    @Override
    public <T> T change(Supplier<T> change) {
        lock.writeLock().lock();
        return thenUnlock(lock.writeLock(), () -> {
            digest = Optional.empty();
            try {
                return change.get();
            } catch (RuntimeException | Error e) {
                unusable = Optional.of("the state of shard " + shard
                        + " may hold part of a batch, and is not used until the replica is reopened: "
                        + e.getMessage());
                throw e;
            }
        });
    }

    ApplyResult apply(LogEntry entry, ApplyContext context) {
        return call(() -> instance.state().apply(entry, context));
    }

    Optional<Bytes> trim(LogEntry entry, Predicate<Bytes> keeps, Bytes from, ApplyContext context) {
        return call(() -> instance.state().trim(entry, keeps, from, context));
    }

    @Override
    public void useVersion(int version) {
        if (version != applyVersion) {
            try {
                instance.state().useVersion(version);
            } catch (Exception e) {
                throw failed("use apply version " + version + " for", e);
            }
            applyVersion = version;
        }
    }

    @Override
    public void adoptCopy() {
        FileList files =
                FileList.decode(rows.view(Keyspace.SYSTEM).get(FILES_KEY).orElseThrow());
        StateView content = rows.view(Keyspace.USER);
        StateBatch used = new StateBatch();
        used.delete(Keyspace.SYSTEM, FILES_KEY);
        Function<Bytes, Optional<Bytes>> take = key -> {
            used.delete(Keyspace.USER, key);
            return content.get(key);
        };
        Instance old = instance;
        open(storedVersion().orElse(firstVersion), directory -> FileRows.assemble(files, take, directory));
        replaced.add(old);
        rows.write(used, rows.position());
    }

    /** Answers a query, and says at which LSN. */
    public QueryResult query(Bytes query) {
        return query(query, () -> {});
    }

    /** The same, after a check that runs while the state cannot change. */
    public QueryResult query(Bytes query, Runnable check) {
        return promptly(lock.readLock(), () -> {
            check.run();
            return new QueryResult(rows.position().lsn(), instance.state().query(query));
        });
    }

    public Optional<Bytes> digest() {
        return promptly(lock.writeLock(), () -> instance.state().digest());
    }

    /** Returns a snapshot to compare. For an own state, its one user row is the digest, and reading that fails if it is unknown. */
    public static StateSnapshot toCompare(StateStore store) {
        return store instanceof OwnStateStore own ? own.withDigest() : store.snapshot();
    }

    private StateSnapshot withDigest() {
        try {
            return promptly(lock.writeLock(), () -> {
                digest = digest.or(this::digest);
                Bytes found = digest.orElseThrow(() ->
                        unavailable("application '" + application.name() + "' does not implement OwnState.digest"));
                return snapshotWith(visitor -> visitor.visit(DIGEST_KEY, found));
            });
        } catch (RuntimeException | Error e) { // A comparison must not halt the replica.
            return snapshotWith(visitor -> {
                throw new IllegalStateException("the digest is unknown: " + e.getMessage(), e);
            });
        }
    }

    /** Its user rows cannot be read, so that no caller takes them for the whole state. */
    @Override
    public StateSnapshot snapshot() {
        return snapshotWith(visitor -> {
            throw new IllegalStateException("application '" + application.name() + "' keeps its own state, not keys");
        });
    }

    private StateSnapshot snapshotWith(Consumer<StateView.Visitor> user) {
        StateSnapshot snapshot = rows.snapshot();
        return new OwnSnapshot(snapshot.position(), snapshot::view, user, snapshot::close);
    }

    /** Returns a snapshot to send to a standby or an archive. An own state is saved for it, and its files appear as rows. */
    public static StateSnapshot toCopy(StateStore store) {
        return store instanceof OwnStateStore own ? own.withFiles() : store.snapshot();
    }

    private StateSnapshot withFiles() {
        Path tree = scratch("copy-");
        StateSnapshot snapshot = saveUninterrupted(tree);
        Runnable release = () -> {
            snapshot.close();
            delete(tree);
        };
        try {
            if (StateCopy.isPartial(snapshot)) {
                throw unavailable("the state of its primary is still being copied here");
            }
            return OwnSnapshot.ofFiles(snapshot.position(), snapshot::view, tree, immutable.list(tree), release);
        } catch (IOException | RuntimeException e) {
            release.run();
            throw failed("save", e);
        }
    }

    /** A sender is stopped by an interrupt while its replica continues. That would close any file channel that the application is using. */
    private StateSnapshot saveUninterrupted(Path tree) {
        try {
            return CompletableFuture.supplyAsync(
                            () -> save(tree, tree), task -> DaemonThreads.unstarted("save-" + shard, task)
                                    .start())
                    .join();
        } catch (CompletionException e) {
            throw new StateStoreException(e.getCause().getMessage(), e.getCause());
        }
    }

    /** The rows come from a snapshot, because the store's own checkpoint would make writes wait for its flush and fsync. */
    @Override
    public Position checkpoint(Path directory) {
        if (Files.exists(directory)) {
            throw new StateStoreException("checkpoint " + directory + " exists already");
        }
        Path tree = directory.toAbsolutePath().resolve("saving");
        StateSnapshot snapshot = save(tree, directory);
        try (snapshot) {
            new FileCheckpoint(directory, snapshot.position().encode(), immutable.list(tree)).write(tree, sink -> {
                for (Keyspace keyspace : Keyspace.values()) {
                    snapshot.view(keyspace).scan(Bytes.EMPTY, Optional.empty(), (key, value) -> {
                        sink.accept(keyspace.ordinal(), key, value);
                        return true;
                    });
                }
            });
            return snapshot.position();
        } catch (IOException | RuntimeException e) {
            delete(directory);
            throw failed("save", e);
        }
    }

    /** Saves the application's state into a tree, and returns the rows of the same position. A failure deletes the root. */
    private StateSnapshot save(Path tree, Path root) {
        Optional<Cut> cut = Optional.empty();
        try {
            Files.createDirectories(tree);
            synchronized (saving) {
                lock.writeLock().lockInterruptibly();
                cut = Optional.of(thenUnlock(lock.writeLock(), () -> cut(tree)));
                Objects.requireNonNull(cut.get().saver(), "save returned null instead of Saver.DONE")
                        .finish();
            }
            return cut.get().rows();
        } catch (Exception | Error e) {
            cut.ifPresent(taken -> taken.rows().close());
            delete(root);
            throw failed("save", e);
        }
    }

    private Cut cut(Path tree) throws Exception {
        StateSnapshot snapshot = rows.snapshot();
        try {
            return new Cut(snapshot, instance.state().save(tree));
        } catch (Exception | Error e) {
            snapshot.close();
            throw e;
        }
    }

    private <T> T promptly(Lock wanted, Callable<T> action) {
        if (!call(() -> wanted.tryLock(LOCK_SECONDS, TimeUnit.SECONDS))) {
            throw unavailable("the state of shard " + shard + " is busy with a long save, apply or query");
        }
        return thenUnlock(wanted, action);
    }

    private <T> T thenUnlock(Lock held, Callable<T> action) {
        try {
            if (unusable.isPresent() || !use.enter()) {
                throw unavailable(unusable.orElse("the replica is closed"));
            }
            try {
                return call(action);
            } finally {
                use.exit();
            }
        } finally {
            held.unlock();
        }
    }

    private static <T> T call(Callable<T> action) {
        try {
            return action.call();
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            keepInterrupt(e);
            throw new IllegalStateException(e);
        }
    }

    private StateStoreException failed(String verb, Throwable cause) {
        keepInterrupt(cause);
        return new StateStoreException(
                "application '" + application.name() + "' cannot " + verb + " the state of shard " + shard + ": "
                        + Objects.requireNonNullElse(cause.getMessage(), cause),
                cause);
    }

    private static void keepInterrupt(Throwable cause) {
        if (cause instanceof InterruptedException) {
            Thread.currentThread().interrupt();
        }
    }

    private static ReadUnavailableException unavailable(String why) {
        return new ReadUnavailableException(RejectReason.UNAVAILABLE, why);
    }

    private void delete(Path tree) {
        try {
            DurableFiles.deleteTree(tree);
        } catch (IOException e) {
            log.warn("[{}] cannot delete {}", shard, tree, e);
        }
    }

    @Override
    public Position position() {
        return rows.position();
    }

    @Override
    public StateView view(Keyspace keyspace) {
        return rows.view(keyspace);
    }

    @Override
    public void write(StateBatch batch, Position position) {
        rows.write(batch, position);
    }

    /** Counts only Quorate's rows. */
    @Override
    public long diskBytes() {
        return rows.diskBytes();
    }

    /** If the application is still in a call after a short wait, its state is closed when that call returns. */
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            use.close(Duration.ofSeconds(LOCK_SECONDS), () -> {
                replaced.forEach(this::discard);
                discard(instance);
            });
            rows.close();
        }
    }

    private void discard(Instance old) {
        try {
            old.state().close();
        } catch (Exception | Error e) {
            log.warn("[{}] application '{}' failed to close its state", shard, application.name(), e);
        }
        delete(old.directory());
    }
}
