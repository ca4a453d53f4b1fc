package io.quorate.statemachine.store.own;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.own.MemoryState;
import io.quorate.statemachine.own.OwnState;
import io.quorate.statemachine.own.StatefulApplication;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.statemachine.store.StateStoreFactory;
import io.quorate.statemachine.store.identity.Rebuilding;
import io.quorate.statemachine.store.replica.StateCopy;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.files.FileCheckpoint;
import io.quorate.wal.io.DiskErrors;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.VersionRange;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Opens a store of the kind that a shard's application needs.
 *
 * @param firstVersion the apply version with which the shard's log begins
 */
public record OwnStores(StateStoreFactory plain, StatefulApplication application, ShardId shard, int firstVersion)
        implements StateStoreFactory {
    private static final int BATCH_BYTES = 4 << 20;
    private static final long TRIAL_BYTES = 64 << 20;

    /** Returns the plain factory for an application that keeps keys and values. */
    public static StateStoreFactory of(StateStoreFactory plain, Application application, ShardDescriptor shard) {
        return of(plain, application, shard.shard(), shard.applyVersion());
    }

    /** The same, for a log that begins with the given apply version. */
    public static StateStoreFactory of(
            StateStoreFactory plain, Application application, ShardId shard, int firstVersion) {
        return application instanceof StatefulApplication stateful
                ? new OwnStores(plain, stateful, shard, firstVersion)
                : plain;
    }

    /** Returns the application that applies entries to this store. */
    public static Application bind(Application application, StateStore store) {
        return store instanceof OwnStateStore own ? new BoundApplication(application, own) : application;
    }

    @Override
    public StateStore open(Path live, Optional<Path> checkpoint) {
        return open(live, checkpoint, false);
    }

    /** @param orHalt true to get a store also if this build cannot open the save; see {@link OwnStateStore#unopened} */
    public StateStore open(Path live, Optional<Path> checkpoint, boolean orHalt) {
        Optional<FileCheckpoint> saved = checkpoint.map(OwnStores::verified);
        StateStore rows = load(live, saved);
        try {
            return new OwnStateStore(rows, this, live, saved, orHalt);
        } catch (RuntimeException e) {
            rows.close();
            throw e;
        }
    }

    public Optional<Duration> checkpointInterval() {
        Optional<Duration> interval = application.checkpointInterval(shard);
        if (interval.filter(it -> it.compareTo(Duration.ofMillis(1)) < 0 || it.toDays() > 36_500)
                .isPresent()) {
            throw new IllegalArgumentException("application '" + application.name() + "' sets the checkpoint interval "
                    + interval.get() + ", which is not between 1 ms and 100 years");
        }
        return interval;
    }

    /** Opens a state in a directory with a save or with nothing, tells it the apply version, and fills one that is kept in memory. */
    public static OwnState openState(StatefulApplication application, ShardId shard, Path directory, int applyVersion)
            throws Exception {
        boolean saved;
        try (Stream<Path> files = Files.list(directory)) {
            saved = files.findAny().isPresent();
        }
        OwnState state = Objects.requireNonNull(application.open(shard, directory), "open returned null");
        try {
            state.useVersion(applyVersion);
            if (saved && state instanceof MemoryState memory) {
                try (DataInputStream in = new DataInputStream(new BufferedInputStream(
                        new FileInputStream(directory.resolve(MemoryState.FILE).toFile()), 1 << 16))) {
                    memory.readFrom(in);
                }
            }
        } catch (Exception | Error e) {
            state.close();
            throw e;
        }
        return state;
    }

    /** Opens the files of a verified save, so any failure but one of the disk is this build's. */
    OwnState openSave(Path directory, int applyVersion) throws Exception {
        checkVersion(applyVersion);
        try {
            return openState(application, shard, directory, applyVersion);
        } catch (Exception | LinkageError | AssertionError e) {
            if (e instanceof InterruptedException
                    || DiskErrors.isDiskFull(e)
                    || DiskErrors.isDamage(e) && !DiskErrors.isPermanentDamage(e)) {
                throw e;
            }
            UnreadableSaveException unreadable = new UnreadableSaveException(
                    "the save of apply version " + applyVersion + " is intact, but this build fails with " + e
                            + "; if another build wrote it, restart the node with that build");
            unreadable.addSuppressed(e);
            throw unreadable;
        }
    }

    private void checkVersion(int applyVersion) throws UnreadableSaveException {
        VersionRange supported = new VersionRange(application.oldestVersion(), application.version());
        if (!supported.contains(applyVersion)) {
            throw new UnreadableSaveException(
                    "the save is of apply version " + applyVersion + ", but this replica supports apply versions "
                            + supported + "; restart the node with a build that has this version");
        }
    }

    /**
     * Finds out whether this build can open a received checkpoint, before that replaces anything. Of a large one, only the version is
     * checked, because a second state may not fit beside the running one.
     *
     * @param scratch a directory that the caller deletes afterwards
     * @throws IOException if the checkpoint is damaged or the disk fails
     */
    public void checkOpens(Path scratch, Path checkpoint) throws UnreadableSaveException, IOException {
        if (isLarge(checkpoint)) {
            int[] version = {firstVersion};
            FileCheckpoint.readRows(
                    checkpoint,
                    (keyspace, key, value) -> StateCopy.versionsIn(keyspace, key, value)
                            .ifPresent(versions -> version[0] = versions.applyVersion()));
            checkVersion(version[0]);
        } else {
            openOnTrial(scratch, checkpoint);
        }
    }

    /** The same, but also tries a large checkpoint. If its version is supported, the running state is first released to make room. */
    public void checkOpens(Path scratch, Path checkpoint, Runnable releaseState)
            throws UnreadableSaveException, IOException {
        checkOpens(scratch, checkpoint);
        if (isLarge(checkpoint)) {
            releaseState.run();
            openOnTrial(scratch, checkpoint);
        }
    }

    private static boolean isLarge(Path checkpoint) throws IOException {
        try (Stream<Path> files = Files.list(checkpoint)) {
            return files.mapToLong(file -> file.toFile().length()).sum() > TRIAL_BYTES;
        }
    }

    private void openOnTrial(Path scratch, Path checkpoint) throws UnreadableSaveException, IOException {
        try {
            open(scratch, Optional.of(checkpoint)).close();
        } catch (StateStoreException e) {
            if (e.getCause() instanceof UnreadableSaveException unreadable) {
                throw unreadable;
            }
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Verifies a whole checkpoint, but opens only Quorate's rows. No code of the application runs. */
    public StateStore openRows(Path live, Path checkpoint) {
        return load(live, Optional.of(verified(checkpoint)));
    }

    private static FileCheckpoint verified(Path checkpoint) {
        try {
            return FileCheckpoint.verified(checkpoint);
        } catch (IOException | CorruptFormatException e) {
            throw new StateStoreException(e.getMessage() + ". " + Rebuilding.STEPS, e);
        }
    }

    private StateStore load(Path live, Optional<FileCheckpoint> saved) {
        StateStore rows = plain.open(live, Optional.empty());
        if (saved.isEmpty()) {
            return rows;
        }
        try {
            Position position = Position.decode(saved.get().position());
            StateBatch[] batch = {new StateBatch()};
            saved.get().readRows((keyspace, key, value) -> {
                batch[0].put(Keyspace.values()[keyspace], key, value);
                if (batch[0].bytes() >= BATCH_BYTES) {
                    rows.write(batch[0], position);
                    batch[0] = new StateBatch();
                }
            });
            rows.write(batch[0], position);
            return rows;
        } catch (IOException | RuntimeException e) {
            rows.close();
            throw new StateStoreException("cannot load " + saved.get().directory() + ": " + e, e);
        }
    }
}
