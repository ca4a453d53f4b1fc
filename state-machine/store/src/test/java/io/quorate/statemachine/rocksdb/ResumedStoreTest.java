package io.quorate.statemachine.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateSnapshot;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.statemachine.store.replica.EntryJournal;
import io.quorate.statemachine.store.replica.EntryVerdicts;
import io.quorate.statemachine.store.replica.LogBeginning;
import io.quorate.statemachine.store.replica.ReplicaStateMachine;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.wal.apply.SessionLimits;
import io.quorate.wal.io.DiskErrors;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogVersions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A store that has not read its checkpoint returns what was written, or reports damage. */
class ResumedStoreTest {
    private static final int KEYS = 100;
    private static final int FLIPS = Integer.getInteger("flips", 6);

    @TempDir
    private Path root;

    private final RocksDbStateStoreFactory factory = new RocksDbStateStoreFactory(RocksDbMemory.local());
    private final Map<Bytes, Bytes> written = new TreeMap<>();
    private final List<StateStoreException> reported = new ArrayList<>();
    private Path checkpoint;

    @AfterEach
    void close() {
        factory.close();
    }

    @BeforeEach
    void writeCheckpoint() {
        checkpoint = root.resolve("checkpoint");
        try (StateStore store = factory.open(root.resolve("live"), Optional.empty())) {
            for (int i = 0; i <= KEYS; i++) {
                written.put(States.key(i), States.noise(i, i < KEYS ? 3_000 : 300_000));
                States.put(store, i, States.key(i), written.get(States.key(i)));
            }
            store.checkpoint(checkpoint);
        }
    }

    private Path file(String suffix) throws IOException {
        return DirectoryFiles.list(checkpoint).stream()
                .filter(file -> file.toString().endsWith(suffix))
                .findFirst()
                .orElseThrow();
    }

    private StateStore resume() {
        return factory.resume(root.resolve("live"), Optional.of(checkpoint), reported::add);
    }

    @ParameterizedTest
    @ValueSource(strings = {".sst", ".blob"})
    void aQueryFindsDamageThatOpeningDidNotRead(String suffix) throws IOException {
        CheckpointDamageTest.flip(file(suffix), 100_000);
        assertThat(factory.defersChecks(checkpoint)).isTrue();
        try (StateStore store = resume();
                StateSnapshot snapshot = store.snapshot()) {
            assertThat(snapshot.view(Keyspace.USER).get(States.key(0))).contains(written.get(States.key(0)));
            assertThat(reported).isEmpty();
            assertThatThrownBy(() -> States.all(snapshot.view(Keyspace.USER)))
                    .matches(DiskErrors::isDamage)
                    .isIn(reported);
            States.put(store, KEYS + 1, States.key(0), Bytes.EMPTY);
        }
    }

    /** The ends of a file hold its header, filter, index, properties and footer. */
    @ParameterizedTest
    @ValueSource(strings = {".sst", ".blob"})
    void damagedMetadataNeverChangesAnAnswer(String suffix) throws IOException {
        Path file = file(suffix);
        int tailBytes = suffix.equals(".sst") ? 2_400 : 40;
        for (int i = 0; i < FLIPS; i++) {
            long at = Math.floorMod(i * (tailBytes + 80L) / FLIPS - tailBytes, Files.size(file));
            CheckpointDamageTest.flip(file, at);
            try (StateStore store = resume()) {
                written.forEach((key, value) ->
                        assertThat(store.view(Keyspace.USER).get(key)).contains(value));
                assertThat(States.all(store.view(Keyspace.USER))).isEqualTo(written);
            } catch (StateStoreException e) {
                assertThat(e).as("byte %d", at).matches(DiskErrors::isDamage);
            }
            CheckpointDamageTest.flip(file, at);
        }
    }

    private record Scanning(String name, boolean catches) implements Application {
        @Override
        public ApplyResult apply(LogEntry entry, StateTransaction transaction) {
            try {
                States.all(transaction);
            } catch (StateStoreException e) {
                if (!catches) {
                    throw new IllegalStateException("cannot scan", e);
                }
            }
            return ApplyResult.OK;
        }

        @Override
        public Bytes query(Bytes query, StateView view) {
            return Bytes.EMPTY;
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void damageIsNeitherAnEntrysOutcomeNorItsFault(boolean applicationCatches) throws IOException {
        CheckpointDamageTest.flip(file(".sst"), 100_000);
        try (StateStore store = resume()) {
            ReplicaStateMachine replica = new ReplicaStateMachine(
                    store,
                    new Scanning("scanning", applicationCatches),
                    SessionLimits.FEATURE_LEVEL_1,
                    LogBeginning.of(LogVersions.FIRST),
                    EntryVerdicts.NONE,
                    EntryJournal.NONE);
            EntryBatch batch = new EntryBatch(
                    new ClusterId(new UUID(1, 1)),
                    Generation.FIRST,
                    2_000,
                    List.of(LogRecord.sessionless(EntryKind.USER, Bytes.utf8("scan"))));
            assertThatThrownBy(() -> {
                        replica.apply(1, KEYS + 1, batch);
                        replica.commit();
                    })
                    .isInstanceOf(StateStoreException.class)
                    .matches(DiskErrors::isDamage);
            assertThat(store.position()).isEqualTo(States.position(KEYS));
            assertThat(reported).isNotEmpty();
        }
    }
}
