package io.quorate.tests.apply;

import io.quorate.statemachine.host.QueryResult;
import io.quorate.statemachine.store.StateSnapshot;
import io.quorate.statemachine.store.own.OwnStateStore;
import io.quorate.statemachine.store.own.OwnStores;
import io.quorate.statemachine.store.replica.EntryJournal;
import io.quorate.statemachine.store.replica.EntryVerdicts;
import io.quorate.statemachine.store.replica.LogBeginning;
import io.quorate.statemachine.store.replica.ReplicaStateMachine;
import io.quorate.statemachine.store.replica.StateCopy;
import io.quorate.tests.cluster.CountingBuild;
import io.quorate.tests.kit.MemoryStateStores;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.ShardId;
import io.quorate.wal.apply.SessionLimits;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShippedState;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** A replica of a {@link CountingBuild} without a node. Its rows are in memory, so it needs no close. */
final class CountingReplica {
    static final LogRecord ENTRY = LogRecord.sessionless(EntryKind.USER, Bytes.utf8("x"));

    final OwnStateStore store;
    private final ReplicaStateMachine machine;
    private final Path directory;

    CountingReplica(CountingBuild build, Path directory, Optional<Path> checkpoint, boolean standby) {
        this.directory = directory;
        this.store = (OwnStateStore) storesOf(build).open(directory.resolve("live"), checkpoint);
        this.machine = new ReplicaStateMachine(
                store,
                OwnStores.bind(build, store),
                SessionLimits.FEATURE_LEVEL_1,
                new LogBeginning(LogVersions.FIRST, new UUID(5, 6), standby),
                EntryVerdicts.NONE,
                EntryJournal.NONE);
    }

    CountingReplica(CountingBuild build, Path directory) {
        this(build, directory, Optional.empty(), false);
    }

    static OwnStores storesOf(CountingBuild build) {
        return new OwnStores(new MemoryStateStores(), build, new ShardId("s"), 1);
    }

    static LogRecord raise(int applyVersion) {
        return LogRecord.sessionless(EntryKind.VERSIONS, new LogVersions(1, applyVersion).encode());
    }

    CountingReplica apply(LogRecord... records) {
        machine.apply(
                1,
                machine.position().index() + 1,
                new EntryBatch(new ClusterId(new UUID(3, 4)), Generation.FIRST, 1, List.of(records)));
        return this;
    }

    /** Returns the count and the LSN. */
    String read(String query) {
        QueryResult result = store.query(Bytes.utf8(query));
        return result.value().utf8() + "@" + result.applied().value();
    }

    Path save() {
        Path checkpoint = directory.resolve(UUID.randomUUID().toString());
        store.checkpoint(checkpoint);
        return checkpoint;
    }

    /** Returns the state as a standby, an archive or a restore gets it. */
    LogRecord[] copy() {
        List<LogRecord> parts = new ArrayList<>();
        try (StateSnapshot snapshot = OwnStateStore.toCopy(store)) {
            ShippedState.Copy copy = new ShippedState.Copy(
                    1, LogHistory.of(new UUID(1, 2)), snapshot.position().lsn(), 1, 0);
            StateCopy.cut(
                    snapshot,
                    copy,
                    20,
                    part -> parts.add(LogRecord.sessionless(EntryKind.STATE, part.encode(Compression.NONE))));
        }
        return parts.toArray(LogRecord[]::new);
    }
}
