package io.quorate.tests.kit;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.Inspectable;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.own.StatefulApplication;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.StateStoreFactory;
import io.quorate.statemachine.store.own.OwnStateStore;
import io.quorate.statemachine.store.own.OwnStores;
import io.quorate.statemachine.store.replica.EntryJournal;
import io.quorate.statemachine.store.replica.EntryVerdicts;
import io.quorate.statemachine.store.replica.KvOwnership;
import io.quorate.statemachine.store.replica.LogBeginning;
import io.quorate.statemachine.store.replica.NamedKeys;
import io.quorate.statemachine.store.replica.ReplicaStateMachine;
import io.quorate.statemachine.store.replica.StoredTimers;
import io.quorate.topology.ShardId;
import io.quorate.wal.apply.SessionLimits;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.ship.OwnedKeys;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * The state machine and the store of a real replica, to which the caller hands committed batches in place of a consensus engine. Queries may
 * run beside each other; everything else belongs to one thread.
 */
final class DrivenReplica implements AutoCloseable {
    private static final long TERM = 1;
    private static final Bytes TIMERS_BY_TIME = Bytes.utf8("timers1/d");
    private static final Bytes TIMERS_BY_ID = Bytes.utf8("timers1/i");
    private static final int TIMER_BYTES = 2 * Long.BYTES;

    /**
     * Where a replica runs.
     *
     * @param directory only a name, if the stores are in memory
     * @param wrapper is put around the application that the state machine calls
     */
    record Site(ShardId shard, StateStoreFactory stores, Path directory, UnaryOperator<Application> wrapper) {
        /** Returns the site of another shard on the same stores. */
        Site of(ShardId other) {
            return new Site(other, stores, directory.resolve("shard-" + other), wrapper);
        }

        UUID group() {
            return UUID.nameUUIDFromBytes(shard.value().getBytes(StandardCharsets.UTF_8));
        }
    }

    private final Site site;
    private final LogBeginning beginning;

    /** Holds the files of an own state. */
    private final Optional<ScratchDirectory> scratch;

    private final Path directory;
    private final AtomicLong ownsCalls = new AtomicLong();
    private Application application;
    private Application unwrapped;

    /** Names the keys of requests. For an own state, {@link #application} is only what the state machine needs of it. */
    private Application namer;

    private StateStore store;
    private ReplicaStateMachine machine;
    private Optional<Path> checkpoint = Optional.empty();
    private Consumer<RuntimeException> failures = failure -> {};
    private int checkpoints;
    private boolean open;

    DrivenReplica(Site site, Application first, int applyVersion, boolean standby) {
        this.site = site;
        this.beginning = new LogBeginning(versions(applyVersion), site.group(), standby);
        this.scratch = first instanceof StatefulApplication ? Optional.of(new ScratchDirectory()) : Optional.empty();
        this.directory = scratch.map(root -> root.make("replica")).orElse(site.directory());
        try {
            reopen(first);
        } catch (RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    static LogVersions versions(int applyVersion) {
        return new LogVersions(VersionSupport.FEATURE_LEVELS.newest(), applyVersion);
    }

    /** Opens the last checkpoint with a new instance, as a process does when it starts. The caller applies the later batches again. */
    void reopen(Application instance) {
        closeStore();
        store = OwnStores.of(
                        site.stores(),
                        instance,
                        site.shard(),
                        beginning.versions().applyVersion())
                .open(directory.resolve("live"), checkpoint);
        open = true;
        application = site.wrapper().apply(OwnStores.bind(instance, store));
        namer = site.wrapper().apply(instance);
        unwrapped = instance;
        DrivenCursorKey.supply(instance, () -> machine.versions().featureLevel());
        machine = new ReplicaStateMachine(
                store, application, SessionLimits.FEATURE_LEVEL_1, beginning, EntryVerdicts.NONE, EntryJournal.NONE);
        machine.reportFailuresTo(failure -> failures.accept(failure));
        machine.checkVersions();
    }

    /** Sets who hears of the bugs that the application catches, also after it is reopened. */
    void reportFailuresTo(Consumer<RuntimeException> observer) {
        failures = observer;
    }

    /** Returns the consensus index of the next batch, from 0. */
    int nextIndex() {
        return Math.toIntExact(machine.position().index() + 1);
    }

    /** Applies the next batch. Its changes are gathered until {@link #commit}. */
    List<AppendOutcome> apply(EntryBatch batch) {
        return machine.apply(TERM, nextIndex(), batch);
    }

    void commit() {
        machine.commit();
    }

    /** @param published false for a checkpoint that a crash has interrupted before its last step */
    void checkpoint(boolean published) {
        Path taken = directory.resolve("checkpoint-" + checkpoints++);
        store.checkpoint(taken);
        if (published) {
            checkpoint = Optional.of(taken);
        }
    }

    Bytes query(Bytes query) {
        OwnedKeys owned = machine.ownedKeys();
        NamedKeys.checkQuery(namer, owned, query);
        StateView rows = NamedKeys.view(
                () -> {
                    ownsCalls.incrementAndGet();
                    return owned;
                },
                store.view(Keyspace.USER));
        return application.query(
                query, KvOwnership.appliesTo(application.name()) ? KvOwnership.view(owned, rows) : rows);
    }

    /** Describes a stored row that the build cannot find or read, if it can tell. */
    Optional<String> badRow() {
        return unwrapped instanceof Inspectable inspectable
                ? inspectable.inspect(store.view(Keyspace.USER)).badRow()
                : Optional.empty();
    }

    /** Says why a leader would not log a raise to this apply version yet. */
    List<String> upgradeObjections(int to) {
        StateView rows = NamedKeys.view(machine()::ownedKeys, store.view(Keyspace.USER));
        return unwrapped instanceof Inspectable inspectable
                ? inspectable.upgradeObjections(
                        machine().versions().applyVersion(), to, rows, timer -> StoredTimers.forEach(system(), timer))
                : List.of();
    }

    /** Returns how often queries have asked whether the shard owns a key. */
    long ownsCalls() {
        return ownsCalls.get();
    }

    /** Returns a copy of the application's rows, of which an own state has none. */
    NavigableMap<Bytes, Bytes> rows() {
        NavigableMap<Bytes, Bytes> rows = new TreeMap<>();
        store.view(Keyspace.USER).scan(Bytes.EMPTY, Optional.empty(), (key, value) -> {
            rows.put(Bytes.wrap(key.toArray()), Bytes.wrap(value.toArray()));
            return true;
        });
        return rows;
    }

    boolean hasOwnState() {
        return scratch.isPresent();
    }

    Optional<Bytes> digest() {
        return store instanceof OwnStateStore own ? own.digest() : Optional.empty();
    }

    /** Returns the stored timers in the order of firing, by due time and serial number. {@code StoredTimers} describes the rows. */
    Map<Bytes, PendingTimer> timers() {
        Map<Bytes, PendingTimer> timers = new LinkedHashMap<>();
        StateView system = system();
        system.scan(TIMERS_BY_TIME, Optional.of(TIMERS_BY_ID), (key, row) -> {
            Decoder in = StoredTimers.untraced(row);
            Bytes id = in.bytes32();
            Bytes routingKey = system.get(
                            new Encoder().raw(TIMERS_BY_ID).raw(id).toBytes())
                    .filter(byId -> byId.length() > TIMER_BYTES)
                    .map(byId -> new Decoder("timer", byId.slice(TIMER_BYTES, byId.length() - TIMER_BYTES)).bytes32())
                    .orElse(id);
            Bytes timer = key.slice(TIMERS_BY_TIME.length(), TIMER_BYTES);
            timers.put(timer, new PendingTimer(id, timer.longAt(0), in.rest(), routingKey));
            return true;
        });
        return timers;
    }

    /** Returns the first due time after a time, or {@link Long#MAX_VALUE} if there is none. */
    long firstDueAfter(long millis) {
        long[] due = {Long.MAX_VALUE};
        Bytes from = new Encoder().raw(TIMERS_BY_TIME).u64(millis + 1).toBytes();
        system().scan(from, Optional.of(TIMERS_BY_ID), (key, row) -> {
            due[0] = key.longAt(TIMERS_BY_TIME.length());
            return false;
        });
        return due[0];
    }

    StateView system() {
        return store.view(Keyspace.SYSTEM);
    }

    Site site() {
        return site;
    }

    Application unwrapped() {
        return unwrapped;
    }

    Application application() {
        return application;
    }

    Application namer() {
        return namer;
    }

    ReplicaStateMachine machine() {
        return machine;
    }

    StateStore store() {
        return store;
    }

    private void closeStore() {
        if (open) {
            open = false;
            store.close();
        }
    }

    @Override
    public void close() {
        try {
            closeStore();
        } finally {
            scratch.ifPresent(ScratchDirectory::close);
        }
    }
}
