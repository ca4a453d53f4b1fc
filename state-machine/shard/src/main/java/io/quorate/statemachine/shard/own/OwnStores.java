package io.quorate.statemachine.shard.own;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.identity.Rebuilding;
import io.quorate.statemachine.own.MemoryState;
import io.quorate.statemachine.own.OwnState;
import io.quorate.statemachine.own.StatefulApplication;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.statemachine.store.StateStoreFactory;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.files.FileCheckpoint;
import io.quorate.wal.log.CorruptFormatException;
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
        Optional<FileCheckpoint> saved = checkpoint.map(OwnStores::verified);
        StateStore rows = load(live, saved);
        try {
            return new OwnStateStore(rows, this, live, saved);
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
