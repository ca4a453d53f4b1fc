package io.quorate.statemachine.store.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.raft.TestEntries;
import io.quorate.statemachine.rocksdb.RocksDbMemory;
import io.quorate.statemachine.rocksdb.RocksDbStateStoreFactory;
import io.quorate.statemachine.store.batch.PendingBatch;
import io.quorate.statemachine.store.health.ReplicaHealth;
import io.quorate.statemachine.store.replica.EntryVerdicts;
import io.quorate.topology.Generation;
import io.quorate.wal.engine.ChosenEntry;
import io.quorate.wal.engine.StateCheckpoint;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.ReadUnavailableException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Installs checkpoints as an engine other than Raft does. */
class ReplicaDriverTest {
    @TempDir
    Path directory;

    private final RocksDbStateStoreFactory stores = new RocksDbStateStoreFactory(RocksDbMemory.local());
    private final List<String> events = new ArrayList<>();
    private ReplicaDriver replica;

    /** Another member's checkpoint of the entries 0 to 2. */
    private StateCheckpoint received;

    private Runnable duringApply = () -> {};
    private Runnable duringHints = () -> {};

    /** The files of deaths at the moment of a simulated one. */
    private final Map<Path, byte[]> leftByDeath = new HashMap<>();

    private final class Sink implements Application {
        @Override
        public String name() {
            return "sink";
        }

        @Override
        public List<Bytes> keysToRead(Bytes command) {
            duringHints.run();
            return List.of();
        }

        @Override
        public ApplyResult apply(LogEntry entry, StateTransaction transaction) {
            duringApply.run();
            return ApplyResult.OK;
        }

        @Override
        public Bytes query(Bytes query, StateView view) {
            return Bytes.EMPTY;
        }
    }

    private final class Recorder implements GroupEvents {
        @Override
        public void committed(PendingBatch batch, List<AppendOutcome> outcomes, long term, long index) {
            events.add("committed");
        }

        @Override
        public void leaderReady() {
            events.add("ready");
        }

        @Override
        public void leaderLost() {
            events.add("lost");
        }

        @Override
        public void parked() {
            events.add("halted");
        }

        @Override
        public void healed() {
            events.add("healed");
        }
    }

    private ReplicaDriver open(String name) throws IOException {
        return open(name, -1);
    }

    private ReplicaDriver open(String name, long logEnd) throws IOException {
        AppliedState state = new AppliedState(
                TestEntries.SHARD,
                new Sink(),
                stores,
                directory.resolve(name + "-live"),
                EntryVerdicts.NONE,
                SlotJournal.NONE);
        state.checkpoints().locate(directory.resolve(name));
        ReplicaDriver driver = new ReplicaDriver(state, new ReplicaHealth(), KeptLog.nothing());
        driver.listen(new Recorder());
        driver.restore(logEnd);
        return driver;
    }

    private static ChosenEntry entry(long index) {
        return new ChosenEntry(1, index, TestEntries.batch(Generation.FIRST, 10).encode());
    }

    @BeforeEach
    void receiveACheckpoint() throws IOException {
        try (ReplicaDriver other = open("other")) {
            for (long index = 0; index <= 2; index++) {
                other.apply(entry(index), false);
            }
            other.checkpoint();
            received = other.newestCheckpoint().orElseThrow();
        }
        replica = open("replica");
    }

    @AfterEach
    void close() {
        replica.close();
        stores.close();
    }

    /** The checkpoint under an index that it does not hold, which is noticed only after the old state is closed. */
    private void failToInstall() {
        assertThatIOException()
                .isThrownBy(() -> replica.install(new StateCheckpoint(1, 7, received.directory())))
                .withMessageContaining("holds the state at index 2");
    }

    @Test
    void aRestartKnowsWhatWasAppliedAlthoughTheReplicaNeverHalted() throws IOException {
        replica.apply(entry(0), false);
        replica.apply(entry(1), false);
        for (int restart = 0; restart < 2; restart++) {
            replica.close();
            replica = open("replica", 20);
            long bound = replica.state().betweenBatches((state, appliedBefore) -> appliedBefore);
            assertThat(bound).isEqualTo(1);
        }
    }

    @Test
    void aKillAfterARequestToStopDoesNotCountAgainstTheEntry() {
        Path evidence = directory.resolve("replica-live").resolve(FatalEntries.FILE_NAME);
        List<Boolean> wouldCount = new ArrayList<>();
        duringApply = () -> {
            wouldCount.add(Files.exists(evidence));
            replica.state().beginClose();
            wouldCount.add(Files.exists(evidence));
        };
        replica.apply(entry(0), false);
        assertThat(wouldCount).startsWith(true, false).containsOnlyOnce(true);
    }

    /** Keeps what the first death of this process would leave in a file, and returns true if this is that death. */
    private boolean die(String file) {
        Path path = directory.resolve("replica-live").resolve(file);
        try {
            return leftByDeath.putIfAbsent(path, Files.readAllBytes(path)) == null;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Repeats a start for as long as the process dies in it, and returns the number of deaths. */
    private int deathsIn(Runnable start) throws IOException {
        int deaths = 0;
        for (start.run(); !leftByDeath.isEmpty() && deaths < 10; start.run()) {
            deaths++;
            replica.close();
            for (Map.Entry<Path, byte[]> left : leftByDeath.entrySet()) {
                Files.createDirectories(left.getKey().getParent());
                Files.write(left.getKey(), left.getValue());
            }
            leftByDeath.clear();
            replica = open("replica", 20);
        }
        return deaths;
    }

    @Test
    void aCommandThatIsFatalInItsHintsAndInApplyHaltsTheReplicaAtAnEntryThatCanBeSkipped() throws IOException {
        duringHints = () -> die(FatalEntries.FILE_NAME);
        duringApply = duringHints;

        assertThat(deathsIn(() -> replica.apply(entry(0), false))).isEqualTo(2);
        assertThat(replica.health().poison().orElseThrow().lsn().value()).isEqualTo(1);
    }

    @Test
    void commandsThatAreFatalOnlyInTheirHintsAreAppliedAfterOneDeath() throws IOException {
        duringHints = () -> die(FatalEntries.FILE_NAME);

        assertThat(deathsIn(() -> List.of(0, 1, 2).forEach(index -> replica.apply(entry(index), false))))
                .isEqualTo(1);
        assertThat(replica.state().appliedLsn().value()).isEqualTo(3);
    }

    @Test
    void aRoundOfTimersThatKeepsEndingTheProcessIsRefusedWhileEntriesAreApplied() throws IOException {
        List<String> refusals = new ArrayList<>();
        int deaths = deathsIn(() -> {
            try {
                replica.state().countingDeaths(() -> die("FIRING"));
            } catch (IllegalStateException refused) {
                refusals.add(refused.getMessage());
            }
        });

        assertThat(deaths).isEqualTo(3);
        assertThat(refusals).singleElement().asString().contains("died 3 times", "due timers");
        assertThat(replica.apply(entry(0), false)).isTrue();
    }

    @Test
    void theLogAfterASentCheckpointIsNotCompactable() throws IOException {
        replica.apply(entry(0), false);
        replica.checkpoint();
        replica.sending(0, 1 << 20);
        replica.apply(entry(1), false);
        replica.checkpoint();
        assertThat(replica.compactableUpTo(1)).isZero();
    }

    @Test
    void aRestartBeginsAtAnInstalledCheckpoint() throws IOException {
        assertThat(replica.install(received)).isTrue();
        assertThat(replica.apply(entry(3), false)).isTrue();
        assertThat(replica.state().appliedLsn().value()).isEqualTo(4);
        replica.close();
        replica = open("replica");
        assertThat(replica.state().appliedIndex().value()).isEqualTo(2);
    }

    @Test
    void aCheckpointThatDoesNotOpenHaltsTheReplicaUntilAnotherIsInstalled() throws IOException {
        failToInstall();
        assertThat(replica.apply(entry(3), false)).isFalse();
        assertThatThrownBy(replica.state().reader()::digest).isInstanceOf(ReadUnavailableException.class);
        assertThat(replica.install(received)).isTrue();
        assertThat(replica.apply(entry(3), false)).isTrue();
        assertThat(events).containsExactly("halted", "healed");
    }

    @Test
    void aCheckpointThatDoesNotOpenIsUsedNeitherForCompactionNorByARestart() throws IOException {
        failToInstall();
        assertThat(replica.compactableUpTo(7)).isEqualTo(-1);
        replica.close();
        replica = open("replica");
        assertThat(replica.state().appliedIndex().value()).isEqualTo(-1);
    }
}
