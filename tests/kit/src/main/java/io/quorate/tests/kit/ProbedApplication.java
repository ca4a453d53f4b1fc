package io.quorate.tests.kit;

import io.quorate.statemachine.app.ApplyContext;
import io.quorate.statemachine.app.ForwardingApplication;
import io.quorate.statemachine.own.OwnState;
import io.quorate.statemachine.own.StatefulApplication;
import io.quorate.statemachine.store.own.OwnStores;
import io.quorate.topology.ShardId;
import io.quorate.wal.files.ImmutableFiles;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Checks an own state around its entries: a refusal must change nothing, and a save and a view must show the state before the entry.
 * The entry is applied before the save finishes and before the view is read, as on a busy replica.
 *
 * @param probes queries whose answers describe the state, together with its digest
 */
record ProbedApplication(StatefulApplication application, List<Bytes> probes, RandomGenerator random)
        implements StatefulApplication, ForwardingApplication {
    /** A save precedes each of the first entries, and one in this many afterwards. */
    private static final int SAVE_EVERY = 8;

    /** The probes ask as a half of a split would, so that a view which ignores the shard's keys differs from its state. */
    private static final Predicate<Bytes> HALF_OF_THE_KEYS = key -> key.crc32c() % 2 == 0;

    @Override
    public List<Bytes> routingKeysOfQuery(Bytes query) {
        return application.routingKeysOfQuery(query);
    }

    @Override
    public OwnState open(ShardId shard, Path directory) throws Exception {
        return new Probed(shard, directory);
    }

    private interface Queries {
        Bytes answer(Bytes query, Predicate<Bytes> owns) throws Exception;
    }

    private List<Optional<Bytes>> observe(OwnState state) throws Exception {
        return observe(state.digest(), state::query);
    }

    private List<Optional<Bytes>> observe(Optional<Bytes> digest, Queries queries) {
        List<Optional<Bytes>> seen = new ArrayList<>(List.of(digest));
        for (Bytes probe : probes) {
            try {
                seen.add(Optional.of(queries.answer(probe, HALF_OF_THE_KEYS)));
            } catch (IllegalArgumentException malformed) {
                seen.add(Optional.empty());
            } catch (Exception e) {
                throw new BrokenRule(
                        Finding.QUERY_DIFFERS, "query " + GuardedApplication.describe(probe) + " threw " + e, e);
            }
        }
        return seen;
    }

    private static <T> T saving(Callable<T> step) {
        try {
            return step.call();
        } catch (Exception e) {
            throw new BrokenRule(Finding.SAVE_DIFFERS, "the state could not be saved and opened: " + e, e);
        }
    }

    private final class Probed implements OwnState {
        private final ShardId shard;
        private final Path directory;

        /** Opened by the first {@link #useVersion}, because reading a save needs the version. */
        private OwnState state;

        private int version;

        Probed(ShardId shard, Path directory) {
            this.shard = shard;
            this.directory = directory;
        }

        @Override
        public void useVersion(int applyVersion) throws Exception {
            if (state == null) {
                state = OwnStores.openState(application, shard, directory, applyVersion);
                MissingDeclarations.checkHooks(application, state);
            } else {
                state.useVersion(applyVersion);
            }
            version = applyVersion;
        }

        @Override
        public Optional<View> view() throws Exception {
            return state.view();
        }

        @Override
        public ApplyResult apply(LogEntry entry, ApplyContext context) throws Exception {
            List<Optional<Bytes>> before = observe(state);
            if (entry.lsn().value() > SAVE_EVERY && random.nextInt(SAVE_EVERY) > 0) {
                return apply(entry, context, before);
            }
            try (ScratchDirectory scratch = new ScratchDirectory()) {
                Path saved = scratch.make("saved");
                Saver saver = saving(() -> state.save(saved));
                ApplyResult result = apply(entry, context, before);
                if (!before.equals(saving(() -> reopen(saver, saved)))) {
                    throw new BrokenRule(
                            Finding.SAVE_DIFFERS,
                            "the state that was saved before lsn " + entry.lsn()
                                    + " has another digest or other answers once it is opened");
                }
                return result;
            }
        }

        private ApplyResult apply(LogEntry entry, ApplyContext context, List<Optional<Bytes>> before) throws Exception {
            ApplyResult result = applyBesideView(entry, context, before);
            if (result != null
                    && (result.refused() || !application.tookEffect(result))
                    && !before.equals(observe(state))) {
                throw new BrokenRule(
                        Finding.REFUSAL_CHANGED_STATE,
                        "command " + GuardedApplication.describe(entry.payload()) + " was refused at lsn " + entry.lsn()
                                + ", but changed the state; check a command before you change anything");
            }
            return result;
        }

        private ApplyResult applyBesideView(LogEntry entry, ApplyContext context, List<Optional<Bytes>> before)
                throws Exception {
            Optional<View> offered = state.view();
            if (offered.isEmpty()) {
                return state.apply(entry, context);
            }
            View view = offered.get();
            try {
                ApplyResult result = state.apply(entry, context);
                if (!before.equals(observe(view.digest(), view::query))) {
                    throw new BrokenRule(
                            Finding.VIEW_DIFFERS,
                            "the view that was opened before lsn " + entry.lsn()
                                    + " has another digest or other answers than the state had then");
                }
                return result;
            } finally {
                view.close();
            }
        }

        private List<Optional<Bytes>> reopen(Saver saver, Path saved) throws Exception {
            saver.finish();
            new ImmutableFiles(application::isImmutable).list(saved);
            OwnState opened = OwnStores.openState(application, shard, saved, version);
            if (opened == state) {
                throw new IllegalStateException("open returned the same object twice");
            }
            try {
                return observe(opened);
            } finally {
                opened.close();
            }
        }

        @Override
        public Optional<Bytes> trim(LogEntry entry, Predicate<Bytes> keeps, Bytes from, ApplyContext context)
                throws Exception {
            return state.trim(entry, keeps, from, context);
        }

        @Override
        public Optional<Bytes> migrate(LogEntry entry, Bytes from, ApplyContext context) throws Exception {
            return state.migrate(entry, from, context);
        }

        @Override
        public Bytes query(Bytes query) throws Exception {
            return state.query(query);
        }

        @Override
        public Bytes query(Bytes query, Predicate<Bytes> owns) throws Exception {
            return state.query(query, owns);
        }

        @Override
        public Saver save(Path directory) throws Exception {
            return state.save(directory);
        }

        @Override
        public Optional<Bytes> digest() throws Exception {
            Optional<Bytes> digest = state.digest();
            if (digest.isEmpty() && probes.isEmpty()) {
                throw new IllegalArgumentException("the check cannot see the state of '" + name()
                        + "': implement OwnState.digest, or give it queries");
            }
            return digest;
        }

        @Override
        public void close() throws Exception {
            if (state != null) {
                state.close();
            }
        }
    }
}
