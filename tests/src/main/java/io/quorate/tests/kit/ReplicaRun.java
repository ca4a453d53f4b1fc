package io.quorate.tests.kit;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.own.StatefulApplication;
import io.quorate.statemachine.replica.EntryJournal;
import io.quorate.statemachine.replica.EntryVerdicts;
import io.quorate.statemachine.replica.LogBeginning;
import io.quorate.statemachine.replica.ReplicaStateMachine;
import io.quorate.statemachine.shard.own.OwnStateStore;
import io.quorate.statemachine.shard.own.OwnStores;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.statemachine.store.StateStoreFactory;
import io.quorate.topology.ShardId;
import io.quorate.wal.apply.SessionLimits;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogVersions;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** Drives one replica through a history, undisturbed or through crashes, and hands what it sees to an observer. */
final class ReplicaRun implements AutoCloseable {
    /** Sees what a replica shows to the outside. */
    interface Observer {
        void answered(int batch, List<AppendOutcome> outcomes);

        /** The state after a batch, once it is committed to the store. */
        void stored(int batch, Map<Bytes, Bytes> state);
    }

    private final History history;
    private final StateStoreFactory stores;
    private final Path directory;
    private final Supplier<? extends Application> applications;
    private final LogVersions firstVersions;

    /** Holds the files of an own state, since the directory may be only a name. */
    private final Optional<ScratchDirectory> scratch;

    private GuardedApplication application;
    private StateStore store;
    private ReplicaStateMachine replica;
    private Optional<Path> checkpoint = Optional.empty();
    private int checkpoints;
    private int interruptions;

    ReplicaRun(
            History history, StateStoreFactory stores, Path directory, Supplier<? extends Application> applications) {
        this(history, stores, directory, applications, Optional.empty());
    }

    /** @param firstVersion the apply version with which the log begins; by default the application's newest */
    ReplicaRun(
            History history,
            StateStoreFactory stores,
            Path directory,
            Supplier<? extends Application> applications,
            Optional<Integer> firstVersion) {
        this.history = history;
        this.stores = stores;
        this.applications = applications;
        Application first = applications.get();
        this.firstVersions = new LogVersions(History.FEATURE_LEVEL, firstVersion.orElse(first.version()));
        this.scratch = first instanceof StatefulApplication ? Optional.of(new ScratchDirectory()) : Optional.empty();
        this.directory = scratch.map(root -> root.make("run")).orElse(directory);
        try {
            open(first);
        } catch (RuntimeException e) {
            scratch.ifPresent(ScratchDirectory::close);
            throw e;
        }
    }

    /** As a process does when it starts: a new application over the last checkpoint. */
    private void open(Application given) {
        store = saving(() -> OwnStores.of(stores, given, new ShardId("check"), firstVersions.applyVersion())
                .open(directory.resolve("live"), checkpoint));
        application = new GuardedApplication(OwnStores.bind(given, store));
        replica = new ReplicaStateMachine(
                store,
                application,
                SessionLimits.FEATURE_LEVEL_1,
                LogBeginning.of(firstVersions),
                EntryVerdicts.NONE,
                EntryJournal.NONE);
    }

    /** One instance from beginning to end, each batch committed. */
    void undisturbed(Observer observer) {
        for (int i = 0; i < history.batches().size(); i++) {
            apply(i, observer);
            commit(i, observer);
        }
    }

    /** Batches gathered at will, checkpoints, and at any point a crash, after which the log is applied again from the checkpoint. */
    void disturbed(RandomGenerator random, Observer observer) {
        int crashesLeft = history.batches().size() / 3 + 3;
        for (int i = 0; i < history.batches().size(); i++) {
            apply(i, observer);
            int event = random.nextInt(12);
            if (event < 5) {
                commit(i, observer);
            }
            if (event < 3) {
                takeCheckpoint(event != 2);
            }
            if (event % 4 == 1 && crashesLeft > 0) {
                crashesLeft--;
                crash();
                i = (int) store.position().index();
            }
        }
        commit(history.batches().size() - 1, observer);
    }

    /** Applies and commits one batch. */
    List<AppendOutcome> step(int batch) {
        List<AppendOutcome> outcomes = replica.apply(1, batch, history.batches().get(batch));
        replica.commit();
        return outcomes;
    }

    /** Saves the state, and lets another instance open it. */
    void restartWith(Application next) {
        takeCheckpoint(true);
        store.close();
        open(next);
    }

    private void apply(int batch, Observer observer) {
        observer.answered(batch, replica.apply(1, batch, history.batches().get(batch)));
    }

    private void commit(int batch, Observer observer) {
        replica.commit();
        observer.stored(batch, state());
    }

    /** A checkpoint that is not published is what a crash before its last step leaves. */
    private void takeCheckpoint(boolean published) {
        Path taken = directory.resolve("checkpoint-" + checkpoints++);
        saving(() -> store.checkpoint(taken));
        if (published) {
            checkpoint = Optional.of(taken);
        }
    }

    private <T> T saving(Supplier<T> step) {
        try {
            return step.get();
        } catch (StateStoreException e) {
            throw scratch.isPresent() ? new BrokenRule(Finding.SAVE_DIFFERS, e.getMessage(), e) : e;
        }
    }

    private void crash() {
        interruptions++;
        store.close();
        open(applications.get());
    }

    int interruptions() {
        return interruptions;
    }

    Map<Bytes, Bytes> state() {
        Map<Bytes, Bytes> state = new TreeMap<>();
        if (store instanceof OwnStateStore own) {
            own.digest().ifPresent(digest -> state.put(Bytes.utf8("digest"), digest));
        }
        store.view(Keyspace.USER).scan(Bytes.EMPTY, Optional.empty(), (key, value) -> {
            state.put(key, value);
            return true;
        });
        return state;
    }

    /** Returns the rows in which the pending timers are stored. */
    Map<Bytes, Bytes> timers() {
        Map<Bytes, Bytes> rows = new TreeMap<>();
        store.view(Keyspace.SYSTEM).scan(Bytes.utf8("timers"), Optional.of(Bytes.utf8("timert")), (key, value) -> {
            rows.put(key, value);
            return true;
        });
        return rows;
    }

    Optional<Bytes> ask(Bytes query) {
        return application.ask(query, store.view(Keyspace.USER));
    }

    @Override
    public void close() {
        store.close();
        scratch.ifPresent(ScratchDirectory::close);
    }
}
