package io.quorate.statemachine.store.own;

import static io.quorate.statemachine.store.own.OwnStateLock.call;
import static io.quorate.statemachine.store.own.OwnStateLock.keepInterrupt;
import static io.quorate.statemachine.store.own.OwnStateLock.unavailable;

import io.quorate.statemachine.app.ApplyContext;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.client.concurrent.DaemonThreads;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.statemachine.own.OwnState;
import io.quorate.statemachine.own.StatefulApplication;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.Staging;
import io.quorate.statemachine.store.StagingStore;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateSnapshot;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.statemachine.store.replica.ExternalState;
import io.quorate.statemachine.store.replica.StateCopy;
import io.quorate.topology.ShardId;
import io.quorate.wal.files.FileCheckpoint;
import io.quorate.wal.files.FileList;
import io.quorate.wal.files.FileRows;
import io.quorate.wal.files.ImmutableFiles;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Pairs an application's own state with the store that holds the position, the sessions and the slots. Thread-safe.
 *
 * <p>Invariant: while the write lock is free, both parts are at the same position, or the application's state is marked unusable.
 */
public final class OwnStateStore implements StateStore, StagingStore, ExternalState {
    private static final Bytes DIGEST_KEY = Bytes.utf8("digest");

    private record Cut(StateSnapshot rows, OwnState.Saver saver) {}

    final StateStore rows;
    private final StatefulApplication application;
    private final ShardId shard;
    private final OwnStores stores;
    private final Path live;
    private final ImmutableFiles immutable;
    final OwnStateLock lock;
    private final AtomicBoolean closed = new AtomicBoolean();
    private final AtomicBoolean released = new AtomicBoolean();

    /** Held for a whole save, and taken before the lock. */
    private final Object saving = new Object();

    private final DigestBackoff backoff = new DigestBackoff();

    /** Why the application has no state here; then only the rows can be used. */
    private final Optional<RuntimeException> unopened;

    /** Guards {@link #changing}, so that a comparison can claim a position without waiting for the lock. */
    private final Object claiming = new Object();

    private boolean changing;
    private volatile String build = "";
    private volatile int applyVersion;

    /** The fields from here on are guarded by the lock. */
    private OpenState instance;

    private ReadPoint point;

    /** The current state, and those that a copy has replaced. A save or a view may still be reading them. */
    final List<OpenState> instances = new ArrayList<>();

    private interface Filler {
        void fill(Path directory) throws IOException;
    }

    /** @param orHalt true if a save that this build cannot open is to be reported by {@link #unopened} instead of an exception */
    OwnStateStore(StateStore rows, OwnStores stores, Path live, Optional<FileCheckpoint> saved, boolean orHalt) {
        this.rows = rows;
        this.stores = stores;
        this.application = stores.application();
        this.shard = stores.shard();
        this.lock = new OwnStateLock(shard);
        this.live = live.toAbsolutePath();
        this.immutable = new ImmutableFiles(application::isImmutable);
        Optional<RuntimeException> failure = Optional.empty();
        try {
            open(saved.filter(files -> !isPartial()).map(files -> directory -> files.restore(directory, immutable)));
            point = new ReadPoint(shard, instance.state(), backoff);
        } catch (StateStoreException e) {
            if (!orHalt || !UnreadableSaveException.isCauseOf(e)) {
                throw e;
            }
            failure = Optional.of(e);
        }
        this.unopened = failure;
        failure.map(Throwable::getMessage).ifPresent(lock::markUnusable);
    }

    /** Returns why the application could not open its save, if it could not. */
    public Optional<RuntimeException> unopened() {
        return unopened;
    }

    /** Names the build that computes the digests. */
    public String build() {
        return build;
    }

    public DigestBackoff backoff() {
        return backoff;
    }

    /** Returns true while a query runs without a view. A digest would wait for it, and later queries would wait for the digest. */
    public boolean isBeingQueried() {
        return lock.isShared();
    }

    /** Returns true if this build has a newer apply version than the shard uses, as in the middle of a rolling deploy. */
    public boolean isAheadOfItsShard() {
        return application.version() > applyVersion;
    }

    private int storedVersion() {
        return StateCopy.versionsOf(rows.view(Keyspace.SYSTEM))
                .map(LogVersions::applyVersion)
                .orElse(stores.firstVersion());
    }

    /** In the middle of a copy, the rows may have another version than the saved files, which the copy replaces anyway. */
    private boolean isPartial() {
        try (StateSnapshot snapshot = rows.snapshot()) {
            return StateCopy.isPartial(snapshot);
        }
    }

    /** An empty state has no format, so it opens under any version. Whether the replica may apply entries is checked elsewhere. */
    private void open(Optional<Filler> save) {
        int version = save.isPresent()
                ? storedVersion()
                : Math.max(application.oldestVersion(), Math.min(application.version(), storedVersion()));
        Path directory = scratch("own-");
        try {
            Files.createDirectories(directory);
            if (save.isPresent()) {
                save.get().fill(directory);
            }
            instance = new OpenState(
                    save.isPresent()
                            ? stores.openSave(directory, version)
                            : OwnStores.openState(application, shard, directory, version),
                    directory);
        } catch (Exception | Error e) {
            delete(directory);
            throw failed("open", e);
        }
        instances.add(instance);
        applyVersion = version;
        build = StateBuild.of(application, instance.state());
    }

    /** No name is used twice, so an instance that hangs past its close cannot write into its successor's files. */
    private Path scratch(String prefix) {
        return live.resolve(prefix + UUID.randomUUID());
    }

    @Override
    public <T> T change(Supplier<T> change) {
        return lock.alone(() -> {
            synchronized (claiming) {
                changing = true;
            }
            try {
                point.end();
                return change.get();
            } catch (RuntimeException | Error e) {
                lock.markUnusable("the state of shard " + shard
                        + " may hold part of a batch, and is not used until the replica is reopened: "
                        + e.getMessage());
                throw e;
            } finally {
                synchronized (claiming) {
                    point = new ReadPoint(shard, instance.state(), backoff);
                    changing = false;
                }
            }
        });
    }

    ApplyResult apply(LogEntry entry, ApplyContext context) {
        return call(() -> instance.state().apply(entry, context));
    }

    /** Returns the state to the thread that applies, during a change. */
    OwnState changing() {
        return instance.state();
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
        open(Optional.of(directory -> FileRows.assemble(files, take, directory)));
        rows.write(used, rows.position());
    }

    /** Answers a query as if the shard owned every key, and says at which LSN. */
    public QueryResult query(Bytes query) {
        return query(query, () -> {}, () -> key -> true, OwnStateLock::call);
    }

    /** Runs the application's code, and decides what its failure means. */
    public interface Calls {
        <T> T call(Callable<T> code);
    }

    /** The same, after a check that runs while the state cannot change, as {@code keys} does. A query on a view holds the lock only for those. */
    public QueryResult query(Bytes query, Runnable check, Supplier<Predicate<Bytes>> keys, Calls calls) {
        return lock.inUse(
                () -> lock.shared(() -> begin(query, check, keys, calls)).call());
    }

    private Callable<QueryResult> begin(Bytes query, Runnable check, Supplier<Predicate<Bytes>> keys, Calls calls) {
        check.run();
        Lsn lsn = rows.position().lsn();
        Callable<Bytes> answer = calls.call(() -> point.query(query, keys.get()));
        return () ->
                new QueryResult(lsn, calls.call(() -> Objects.requireNonNull(answer.call(), "the answer is null")));
    }

    @Override
    public Optional<Bytes> comparedDigest() {
        return lock.tryAlone(instance::comparedDigest).orElseThrow(lock::busy);
    }

    public Optional<Bytes> digest() {
        return lock.tryAlone(() -> instance.state().digest()).orElseThrow(lock::busy);
    }

    /** Returns a snapshot to compare. For an own state, its one user row is the digest, and reading that fails if it is unknown. */
    public static StateSnapshot toCompare(StateStore store) {
        return store instanceof OwnStateStore own
                ? own.lock.shared(() -> own.claim().orElseThrow(own.lock::busy))
                : store.snapshot();
    }

    /** The same without waiting; empty in the middle of a batch. The digest is computed only when it is needed. */
    public static Optional<StateSnapshot> tryToCompare(StateStore store) {
        return store instanceof OwnStateStore own ? own.claim() : Optional.of(store.snapshot());
    }

    private Optional<StateSnapshot> claim() {
        synchronized (claiming) {
            if (changing || unopened.isPresent() || released.get()) {
                return Optional.empty();
            }
            StateSnapshot snapshot = rows.snapshot();
            ReadPoint.Claim claim = point.claim();
            return Optional.of(new OwnSnapshot(
                    snapshot.position(), snapshot::view, visitor -> visitor.visit(DIGEST_KEY, digestOf(claim)), () -> {
                        claim.close();
                        snapshot.close();
                    }));
        }
    }

    private Bytes digestOf(ReadPoint.Claim claim) {
        try {
            while (!claim.isSecured()) {
                if (lock.tryAlone(Executors.callable(claim::secure, claim)).isEmpty()
                        && !claim.waitsForDigest()
                        && !claim.isSecured()) {
                    throw lock.busy();
                }
            }
            return lock.inUse(claim::digest)
                    .orElseThrow(() ->
                            unavailable("application '" + application.name() + "' does not implement OwnState.digest"));
        } catch (RuntimeException | Error e) {
            throw new IllegalStateException("the digest is unknown: " + e.getMessage(), e);
        }
    }

    /** Its user rows cannot be read, so that no caller takes them for the whole state. */
    @Override
    public StateSnapshot snapshot() {
        StateSnapshot snapshot = rows.snapshot();
        Consumer<StateView.Visitor> user = visitor -> {
            throw new IllegalStateException("application '" + application.name() + "' keeps its own state, not keys");
        };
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
                            () -> save(tree, tree),
                            task -> DaemonThreads.unstarted("save-" + shard, task)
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
                cut = Optional.of(lock.aloneInterruptibly(() -> cut(tree)));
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

    private StateStoreException failed(String verb, Throwable cause) {
        keepInterrupt(cause);
        return new StateStoreException(
                "application '" + application.name() + "' cannot " + verb + " the state of shard " + shard + ": "
                        + Objects.requireNonNullElse(cause.getMessage(), cause),
                cause);
    }

    private void delete(Path tree) {
        OpenState.delete(shard, tree);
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

    @Override
    public Optional<Staging> stage() {
        return StagingStore.stage(rows);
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
            closeState();
            rows.close();
        }
    }

    /** Closes the application's state, after any save that is under way, and keeps the rows open. Queries, entries and saves then fail. */
    public void release() {
        synchronized (saving) {
            lock.markUnusable("the state of shard " + shard + " was closed to make room for a received save");
            closeState();
        }
    }

    public boolean isReleased() {
        return released.get();
    }

    private void closeState() {
        if (released.compareAndSet(false, true)) {
            lock.close(this::discardAll);
        }
    }

    /** Also drops the references, because this store stays reachable while its successor fills the heap. */
    private void discardAll() {
        if (unopened.isEmpty()) {
            point.release();
        }
        instances.forEach(old -> old.discard(shard));
        instances.clear();
        synchronized (claiming) {
            instance = null;
            point = null;
        }
    }
}
