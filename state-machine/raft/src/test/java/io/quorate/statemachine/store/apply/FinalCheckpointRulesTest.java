package io.quorate.statemachine.store.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.raft.TestEntries;
import io.quorate.statemachine.rocksdb.RocksDbMemory;
import io.quorate.statemachine.rocksdb.RocksDbStateStoreFactory;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.statemachine.store.batch.PendingBatch;
import io.quorate.statemachine.store.health.ReplicaHealth;
import io.quorate.statemachine.store.replica.EntryVerdicts;
import io.quorate.topology.Generation;
import io.quorate.wal.engine.ChosenEntry;
import io.quorate.wal.engine.StateCheckpoint;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.LogEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When a halt and a close write a checkpoint, and when they must not. */
class FinalCheckpointRulesTest {
    @TempDir
    Path directory;

    private final RocksDbStateStoreFactory stores = new RocksDbStateStoreFactory(RocksDbMemory.local());
    private Optional<RuntimeException> failure = Optional.empty();
    private ReplicaDriver replica;

    private final class Sink implements Application, GroupEvents {
        @Override
        public String name() {
            return "sink";
        }

        @Override
        public ApplyResult apply(LogEntry entry, StateTransaction transaction) {
            if (failure.isPresent() && entry.lsn().value() > 1) {
                throw failure.get();
            }
            return ApplyResult.OK;
        }

        @Override
        public Bytes query(Bytes query, StateView view) {
            return Bytes.EMPTY;
        }

        @Override
        public void committed(PendingBatch batch, List<AppendOutcome> outcomes, long term, long index) {}

        @Override
        public void leaderReady() {}

        @Override
        public void leaderLost() {}

        @Override
        public void parked() {}

        @Override
        public void healed() {}
    }

    private ReplicaDriver create() {
        AppliedState state = new AppliedState(
                TestEntries.SHARD, new Sink(), stores, directory.resolve("live"), EntryVerdicts.NONE, SlotJournal.NONE);
        state.checkpoints().locate(directory.resolve("checkpoints"));
        ReplicaDriver driver = new ReplicaDriver(state, new ReplicaHealth(), KeptLog.nothing());
        driver.listen(new Sink());
        return driver;
    }

    @BeforeEach
    void open() throws IOException {
        replica = create();
        replica.restore(-1);
    }

    @AfterEach
    void close() {
        replica.close();
        stores.close();
    }

    private void apply(long index, boolean more) {
        replica.apply(
                new ChosenEntry(
                        1, index, TestEntries.batch(Generation.FIRST, 10).encode()),
                more);
    }

    private static long inSeconds(long seconds) {
        return System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    }

    private void stop() {
        replica.finalCheckpoint().request(Runnable::run, inSeconds(60));
        replica.close();
    }

    private List<Long> checkpoints() throws IOException {
        return replica.state().checkpoints().list().stream()
                .map(StateCheckpoint::index)
                .toList();
    }

    @Test
    void aStopIncludesTheEntriesThatWereStillGathered() throws IOException {
        apply(0, true);
        apply(1, true);
        stop();
        assertThat(checkpoints()).containsExactly(1L);
    }

    @Test
    void aCloseForAReopeningWritesNone() throws IOException {
        apply(0, false);
        replica.close();
        assertThat(checkpoints()).isEmpty();
    }

    @Test
    void aStopStartsNothingIfTheNewestCheckpointHasAllEntries() throws IOException {
        apply(0, false);
        replica.checkpoint();
        replica.pass(2, 1);
        List<Runnable> started = new ArrayList<>();
        replica.finalCheckpoint().request(started::add, inSeconds(1));
        replica.close();
        assertThat(started).isEmpty();
    }

    @Test
    void repeatedStopsKeepTwoCheckpoints() throws IOException {
        for (long index = 0; index < 4; index++) {
            apply(index, false);
            stop();
            open();
        }
        assertThat(checkpoints()).containsExactly(2L, 3L);
    }

    @Test
    void aCheckpointThatNeverEndsDoesNotHoldUpTheStopAndIsCancelled() throws IOException {
        apply(0, false);
        List<Runnable> stuck = new ArrayList<>();
        replica.finalCheckpoint().request(stuck::add, inSeconds(1));
        replica.close();
        stuck.forEach(Runnable::run);
        assertThat(checkpoints()).isEmpty();
    }

    @Test
    void noneBeginsAfterTheDeadline() throws IOException {
        apply(0, false);
        replica.finalCheckpoint().request(Runnable::run, inSeconds(-1));
        replica.close();
        assertThat(checkpoints()).isEmpty();
    }

    @Test
    void aFailedCheckpointDoesNotKeepTheStoreOpen() throws IOException {
        apply(0, false);
        Path blocked = directory.resolve("checkpoints");
        Files.delete(blocked);
        Files.createFile(blocked);
        stop();
        Files.delete(blocked);
        open();
        assertThat(replica.state().appliedIndex().value()).isEqualTo(-1);
    }

    @Test
    void aHaltByTheApplicationWritesTheStateBeforeTheEntry() throws IOException {
        apply(0, true);
        failure = Optional.of(new ArithmeticException("planted"));
        apply(1, false);
        assertThat(checkpoints()).containsExactly(0L);
    }

    @Test
    void neitherAHaltNorAStopWritesOneAfterDamage() throws IOException {
        apply(0, false);
        failure = Optional.of(new StateStoreException("planted", new CorruptFormatException("a flipped bit")));
        apply(1, false);
        assertThat(replica.health().isParked()).isTrue();
        stop();
        assertThat(checkpoints()).isEmpty();
    }

    @Test
    void aReplicaThatWasStoppedForItsStateWritesNone() throws IOException {
        apply(0, false);
        replica.health().refuse("its log has forked");
        stop();
        assertThat(checkpoints()).isEmpty();
    }

    @Test
    void noneIsAheadOfTheReplicasOwnDurableLog() throws IOException {
        replica.close();
        replica = create();
        replica.open(new UnsyncedLog(), position -> {});
        apply(0, false);
        stop();
        assertThat(checkpoints()).isEmpty();
    }

    private static final class UnsyncedLog implements ApplyLedger {
        @Override
        public boolean isOnDisk(long index) {
            return false;
        }

        @Override
        public long appliedBefore() {
            return -1;
        }

        @Override
        public long committedIndex() {
            return 0;
        }

        @Override
        public boolean isClosing() {
            return false;
        }

        @Override
        public void applied(long index) {}

        @Override
        public void parked(long lastApplied) {}
    }
}
