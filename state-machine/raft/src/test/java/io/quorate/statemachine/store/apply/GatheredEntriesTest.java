package io.quorate.statemachine.store.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.raft.TestEntries;
import io.quorate.statemachine.rocksdb.RocksDbMemory;
import io.quorate.statemachine.rocksdb.RocksDbStateStoreFactory;
import io.quorate.statemachine.store.batch.PendingBatch;
import io.quorate.statemachine.store.replica.EntryVerdicts;
import io.quorate.topology.Generation;
import io.quorate.wal.engine.ChosenEntry;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.RejectReason;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When what was gathered is written, and what of it where something fails; a store of its own, and a log that says what it is told to. */
class GatheredEntriesTest {
    private static final int MANY = 1_000;

    /** The hint for a command of this length leaves its thread interrupted. */
    private static final int INTERRUPTING_BYTES = 13;

    /** Takes everything and writes nothing, however large. */
    private static final class Sink implements Application {
        @Override
        public String name() {
            return "sink";
        }

        @Override
        public List<Bytes> keysToRead(Bytes command) {
            if (command.length() == INTERRUPTING_BYTES) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted");
            }
            return List.of();
        }

        @Override
        public ApplyResult apply(LogEntry entry, StateTransaction transaction) {
            return ApplyResult.OK;
        }

        @Override
        public Bytes query(Bytes query, StateView view) {
            return Bytes.EMPTY;
        }
    }

    /** What was told, in order. */
    private final class Heard implements GroupEvents {
        private final List<Long> answered = new ArrayList<>();
        private boolean fails;

        @Override
        public void committed(PendingBatch batch, List<AppendOutcome> outcomes, long term, long index) {
            if (fails) {
                throw new OutOfMemoryError("as told");
            }
            answered.add(index);
        }

        @Override
        public void leaderReady() {}

        @Override
        public void leaderLost() {}

        @Override
        public void parked() {}

        @Override
        public void healed() {}
    }

    @TempDir
    Path directory;

    private final RocksDbStateStoreFactory stores = new RocksDbStateStoreFactory(RocksDbMemory.local());
    private final Heard heard = new Heard();
    private final List<Long> noted = new ArrayList<>();
    private long committed = MANY;
    private long nanos;
    private AppliedState state;
    private GatheredEntries gathered;

    @BeforeEach
    void open() throws IOException {
        state = new AppliedState(
                TestEntries.SHARD, new Sink(), stores, directory.resolve("live"), EntryVerdicts.NONE, SlotJournal.NONE);
        state.checkpoints().locate(directory.resolve("sm"));
        state.open(() -> false, false);
        gathered = new GatheredEntries(
                state,
                KeptLog.nothing(),
                new GatheredEntries.Log() {
                    @Override
                    public long committedIndex() {
                        return committed;
                    }

                    @Override
                    public void applied(long index) {
                        noted.add(index);
                    }
                },
                heard,
                at -> {},
                () -> nanos);
    }

    @AfterEach
    void close() {
        state.close();
        stores.close();
    }

    private static ChosenEntry submitted(long index, PendingBatch batch) {
        return new ChosenEntry(1, index, batch.payload(), Optional.of(batch));
    }

    private static ChosenEntry replicated(long index, EntryBatch batch) {
        return new ChosenEntry(1, index, batch.encode());
    }

    private void applySmall(long index) throws IOException {
        gathered.apply(replicated(index, TestEntries.batch(Generation.FIRST, 10)), false);
    }

    @Test
    void anInterruptThatAHintLeavesDoesNotReachTheEngine() throws IOException {
        committed = 1;
        gathered.apply(replicated(1, TestEntries.batch(Generation.FIRST, INTERRUPTING_BYTES)), false);

        assertThat(Thread.interrupted()).isFalse();
        assertThat(state.appliedLsn().value()).isOne();
    }

    @Test
    void theLastThatIsCommittedIsWrittenAtOnce() throws IOException {
        committed = 1;
        applySmall(1);
        assertThat(state.isCommitted()).isTrue();
        assertThat(noted).containsExactly(1L);
        assertThat(state.appliedLsn().value()).isOne();
    }

    /** A new leader's first append may come before the store has what earlier leaders committed, and goes on from their time. */
    @Test
    void clusterTimeIsThatOfTheLastEntryAppliedAndDoesNotWaitForTheStore() throws IOException {
        applySmall(1);
        assertThat(state.isCommitted()).isFalse();
        assertThat(state.clusterTimeMillis()).isEqualTo(TestEntries.CLUSTER_TIME);
    }

    @Test
    void noMoreThanSixtyFourEntriesWait() throws IOException {
        long written = 0;
        for (int index = 1; index <= 200; index++) {
            applySmall(index);
            written = noted.isEmpty() ? 0 : noted.get(noted.size() - 1);
            assertThat(index - written).isLessThan(64);
        }
        assertThat(written).isPositive();
    }

    @Test
    void noEntryIsTakenBehindAHundredMilliseconds() throws IOException {
        applySmall(1);
        nanos += 99_999_999;
        applySmall(2);
        assertThat(state.isCommitted()).isFalse();
        nanos++;
        applySmall(3);
        assertThat(noted).containsExactly(3L);
        nanos += 99_999_999;
        applySmall(4);
        assertThat(state.isCommitted())
                .as("the time of the next batch begins with its first entry")
                .isFalse();
    }

    /** What an entry holds counts, whatever the application makes of it. */
    @Test
    void entriesThatAreLargeAreNotHeldInNumbers() throws IOException {
        for (int index = 1; index <= 64; index++) {
            gathered.apply(replicated(index, TestEntries.batch(Generation.FIRST, 600 << 10)), false);
            assertThat(index % 2 == 1 || state.isCommitted())
                    .as("entry " + index)
                    .isTrue();
        }
    }

    @Test
    void anEntryThatIsNoneOfThisShardTakesNothingWithItThatWasGatheredBefore() throws IOException {
        applySmall(1);
        applySmall(2);
        assertThatThrownBy(() -> gathered.apply(replicated(3, TestEntries.batch(Generation.FIRST.next(), 10)), false))
                .isInstanceOf(CorruptFormatException.class)
                .hasMessageContaining("entry 3");
        gathered.answerCommitted();
        assertThat(state.isCommitted()).isTrue();
        assertThat(state.position().index()).isEqualTo(2);
        assertThat(noted).last().isEqualTo(2L);
        assertThat(state.appliedLsn().value()).isEqualTo(2);
    }

    @Test
    void whoSubmittedWaitsForTheStoreAndNotForever() throws IOException {
        PendingBatch first = new PendingBatch(TestEntries.batch(Generation.FIRST, 10), List.of());
        PendingBatch second = new PendingBatch(TestEntries.batch(Generation.FIRST, 10), List.of());
        gathered.apply(submitted(1, first), false);
        first.failed(RejectReason.NOT_LEADER, "the engine has answered meanwhile");
        assertThat(first.ended()).isNotDone();
        assertThat(heard.answered).isEmpty();
        gathered.apply(submitted(2, second), false);
        gathered.commit();
        assertThat(heard.answered).containsExactly(1L, 2L);
        assertThat(first.ended()).isDone();
        assertThat(second.ended()).isDone();
    }

    @Test
    void aBatchIsSettledThoughWhoHearsOfItFails() throws IOException {
        PendingBatch first = new PendingBatch(TestEntries.batch(Generation.FIRST, 10), List.of());
        PendingBatch second = new PendingBatch(TestEntries.batch(Generation.FIRST, 10), List.of());
        gathered.apply(submitted(1, first), false);
        gathered.apply(submitted(2, second), false);
        second.failed(RejectReason.NOT_LEADER, "the engine has answered meanwhile");
        heard.fails = true;
        assertThatThrownBy(gathered::commit).isInstanceOf(OutOfMemoryError.class);
        assertThatThrownBy(gathered::answerCommitted).isInstanceOf(OutOfMemoryError.class);
        assertThat(first.ended()).isDone();
        assertThat(second.ended()).isDone();
    }

    /** Else a checkpoint could be taken for one that covers them, and a quiet shard would never make another. */
    @Test
    void whatACheckpointHasToCoverIsCountedOnceTheStoreHasIt() throws IOException {
        applySmall(1);
        assertThat(state.bytesSinceCheckpoint()).isZero();
        gathered.commit();
        long one = state.bytesSinceCheckpoint();
        assertThat(one).isPositive();
        applySmall(2);
        applySmall(3);
        gathered.commit();
        assertThat(state.bytesSinceCheckpoint()).isEqualTo(3 * one);
    }
}
