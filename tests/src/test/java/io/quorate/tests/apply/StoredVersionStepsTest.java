package io.quorate.tests.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.replica.EntryJournal;
import io.quorate.statemachine.store.replica.EntryVerdicts;
import io.quorate.statemachine.store.replica.LogBeginning;
import io.quorate.statemachine.store.replica.ReplicaStateMachine;
import io.quorate.tests.cluster.VersionedCounter;
import io.quorate.tests.kit.MemoryStateStores;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.wal.apply.SessionLimits;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.VersionSupport;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** From feature level 10 on, a replica records where the apply version rose. */
class StoredVersionStepsTest {
    private static final int LEVEL = VersionSupport.OWNERSHIP;
    private StateStore store;

    @BeforeEach
    void open(@TempDir Path directory) {
        store = new MemoryStateStores().open(directory.resolve("live"), Optional.empty());
    }

    private ReplicaStateMachine restart() {
        return new ReplicaStateMachine(
                store,
                new VersionedCounter(VersionedCounter.Build.NEW),
                SessionLimits.FEATURE_LEVEL_1,
                LogBeginning.of(LogVersions.FIRST),
                EntryVerdicts.NONE,
                EntryJournal.NONE);
    }

    private void raise(int level, int version) {
        LogRecord record = LogRecord.sessionless(EntryKind.VERSIONS, new LogVersions(level, version).encode());
        ReplicaStateMachine replica = restart();
        replica.apply(
                1,
                store.position().index() + 1,
                new EntryBatch(new ClusterId(new UUID(1, 2)), Generation.FIRST, 1, List.of(record)));
        replica.commit();
    }

    private Optional<String> row() {
        return store.view(Keyspace.SYSTEM)
                .get(Bytes.utf8("raises1"))
                .map(row -> HexFormat.of().formatHex(row.toArray()));
    }

    private List<Integer> versionsUpTo(long last) {
        return LongStream.rangeClosed(0, last)
                .mapToObj(lsn -> restart().versionSteps().versionAfter(new Lsn(lsn)))
                .toList();
    }

    @Test
    void aRaiseIsRecordedOnceInVersionOneOfTheFormat() {
        raise(LEVEL, 1);
        assertThat(row()).isEmpty();

        raise(LEVEL, 2);
        raise(LEVEL, 2);

        assertThat(row()).contains("01" + "0000000000000002" + "00000001" + "00000002");
        assertThat(versionsUpTo(3)).containsExactly(1, 1, 2, 2);
    }

    @Test
    void aRaiseBelowTheFeatureLevelStoresNothingAndCountsFromWhereTheLevelIsReached() {
        raise(LEVEL - 1, 2);
        assertThat(row()).isEmpty();
        assertThat(versionsUpTo(1)).containsExactly(1, 1);

        raise(LEVEL, 2);

        assertThat(versionsUpTo(2)).containsExactly(1, 1, 2);
    }
}
