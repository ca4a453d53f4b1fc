package io.quorate.statemachine.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.raft.group.TestGroup;
import io.quorate.statemachine.raft.sync.RaftSync;
import io.quorate.statemachine.rocksdb.RocksDbMemory;
import io.quorate.statemachine.rocksdb.RocksDbStateStoreFactory;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.apply.AppliedState;
import io.quorate.statemachine.store.apply.GroupEvents;
import io.quorate.statemachine.store.apply.KeptLog;
import io.quorate.statemachine.store.apply.ReplicaDriver;
import io.quorate.statemachine.store.apply.SlotJournal;
import io.quorate.statemachine.store.batch.PendingBatch;
import io.quorate.statemachine.store.health.HaltedEntry;
import io.quorate.statemachine.store.health.ReplicaHealth;
import io.quorate.statemachine.store.replica.EntryVerdicts;
import io.quorate.topology.Generation;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The calls that Ratis makes between entries, with entries gathered by then: it says that more are committed than it brings. */
class RatisStateMachineAdapterTest {
    private static final long COMMITTED = 1_000;

    /** Fails at the calls that it is told to. */
    private final class Failing implements Application {
        private int calls;

        @Override
        public String name() {
            return "test";
        }

        @Override
        public ApplyResult apply(LogEntry entry, StateTransaction transaction) {
            if (failingCalls.contains(++calls)) {
                throw new IllegalStateException("as told at call " + calls);
            }
            return ApplyResult.OK;
        }

        @Override
        public Bytes query(Bytes query, StateView view) {
            return Bytes.EMPTY;
        }
    }

    /** Notes how far the store was when this replica was told to lead. */
    private final class Heard implements GroupEvents {
        @Override
        public void committed(PendingBatch batch, List<AppendOutcome> outcomes, long term, long index) {}

        @Override
        public void leaderReady() {
            storedAsLeader.add(state.stored().lsn());
        }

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
    private final ReplicaHealth health = new ReplicaHealth();
    private final List<Integer> failingCalls = new ArrayList<>();
    private final List<Lsn> storedAsLeader = new ArrayList<>();
    private boolean storeFails;
    private Runnable atSync = () -> {};
    private AppliedState state;
    private RatisStateMachineAdapter machine;

    @BeforeEach
    void initialize() throws IOException {
        state = new AppliedState(
                TestEntries.SHARD,
                new Failing(),
                (live, checkpoint) -> failing(stores.open(live, checkpoint)),
                directory.resolve("live"),
                EntryVerdicts.NONE,
                SlotJournal.NONE);
        RaftSync sync = new RaftSync(path -> atSync.run(), (group, failure) -> {});
        machine = new RatisStateMachineAdapter(new ReplicaDriver(state, health, KeptLog.nothing()), sync);
        machine.listen(new Heard());
        RaftStorage storage = RaftStorage.newBuilder()
                .setDirectory(directory.resolve("raft").toFile())
                .setOption(RaftStorage.StartupOption.FORMAT)
                .setStorageFreeSpaceMin(SizeInBytes.valueOf(0))
                .build();
        storage.initialize();
        machine.initialize(server(), RaftGroupId.valueOf(TestEntries.SHARD.groupId()), storage);
    }

    @AfterEach
    void close() throws IOException {
        machine.close();
        stores.close();
    }

    private StateStore failing(StateStore store) {
        return (StateStore) Proxy.newProxyInstance(
                StateStore.class.getClassLoader(), new Class<?>[] {StateStore.class}, (proxy, called, args) -> {
                    if (storeFails && called.getName().equals("write")) {
                        throw new IllegalStateException("the disk, as told");
                    }
                    try {
                        return called.invoke(store, args);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private static RaftServer server() {
        RaftProperties properties = new RaftProperties();
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
        RaftLog log = answering(
                RaftLog.class, Map.of("getLastCommittedIndex", () -> COMMITTED, "getFlushIndex", () -> COMMITTED));
        DivisionInfo info = answering(DivisionInfo.class, Map.of("getLifeCycleState", () -> LifeCycle.State.RUNNING));
        RaftServer.Division division = answering(
                RaftServer.Division.class,
                Map.of("getRaftLog", () -> log, "getInfo", () -> info, "getCommitInfos", List::of));
        return answering(
                RaftServer.class,
                Map.of(
                        "getProperties", () -> properties,
                        "getId", () -> RaftPeerId.valueOf(TestGroup.SELF.toString()),
                        "getDivision", () -> division));
    }

    /** Does nothing at any other call. */
    private static <T> T answering(Class<T> type, Map<String, Supplier<?>> answers) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, called, args) ->
                        answers.getOrDefault(called.getName(), () -> null).get()));
    }

    private void apply(long index) {
        machine.applyTransaction(TestEntries.replicated(index, TestEntries.batch(Generation.FIRST, 10)));
    }

    private void gather(long index) {
        apply(index);
        assertThat(state.stored().index())
                .as("entry " + index + " waits for others")
                .isLessThan(index);
    }

    private void assertNothingIsToldThatTheStoreLacks(long lsn) {
        assertThat(state.stored().lsn()).isEqualTo(new Lsn(lsn));
        assertThat(state.appliedLsn().value()).isEqualTo(lsn);
    }

    /** Ratis' updater and its log close a division without a word to anybody but the machine. */
    @Test
    void aReplicaWhoseMachineRatisClosesByItselfSaysSoUntilItsOwnerClosesIt() throws IOException {
        assertThat(health.problem()).isEmpty();
        machine.close();
        assertThat(health.problem()).hasValue("its Raft division is closed");
        health.close();
        assertThat(health.problem()).isEmpty();
    }

    @Test
    void readersBehindAnEntryOfTheLogItselfFindAllBeforeItInTheStore() {
        gather(1);
        gather(2);
        machine.notifyTermIndexUpdated(1, 3);
        assertThat(state.appliedIndex().value()).isEqualTo(3);
        assertNothingIsToldThatTheStoreLacks(2);
    }

    @Test
    void aLeaderIsReadyOnceTheStoreHasWhatEarlierOnesCommitted() {
        gather(1);
        machine.notifyLeaderReady();
        assertThat(storedAsLeader).containsExactly(new Lsn(1));
        assertNothingIsToldThatTheStoreLacks(1);
    }

    @Test
    void nobodyWaitsForTheStoreWhileRatisCutsItsLog() throws IOException {
        gather(1);
        machine.takeSnapshot();
        assertNothingIsToldThatTheStoreLacks(1);
    }

    @Test
    void whatWasAppliedIsToldOfBeforeTheReplicaCloses() throws IOException {
        gather(1);
        machine.close();
        assertNothingIsToldThatTheStoreLacks(1);
    }

    @Test
    void whereTheStoreFailsTheReplicaIsParkedBehindWhatTheStoreHas() {
        gather(1);
        machine.notifyTermIndexUpdated(1, 2);
        gather(3);
        gather(4);
        storeFails = true;
        machine.notifyTermIndexUpdated(1, 5);
        assertThat(health.problem().orElseThrow())
                .contains("entry at index 3, behind lsn 1")
                .contains("the disk, as told");
        assertNothingIsToldThatTheStoreLacks(1);
    }

    @Test
    void nobodyWaitsWhileAConfigurationIsSynced() throws Exception {
        List<Lsn> storedAtSync = new ArrayList<>();
        atSync = () -> storedAtSync.add(state.stored().lsn());
        writeConfiguration(3);
        gather(1);
        configured(2); // by a thread that takes a snapshot, which must leave alone what another one gathers
        assertThat(storedAtSync).containsExactly(Lsn.ZERO);
        onTheApplyingThread(() -> configured(3));
        assertThat(storedAtSync).containsExactly(Lsn.ZERO, new Lsn(1));
        assertThat(health.problem()).isEmpty();
    }

    private void writeConfiguration(long index) throws IOException {
        LogEntryProto entry = LogEntryProto.newBuilder()
                .setIndex(index)
                .setConfigurationEntry(RaftConfigurationProto.getDefaultInstance())
                .build();
        Files.write(directory.resolve("raft/current/raft-meta.conf"), entry.toByteArray());
    }

    /** Only the log has it then, and a checkpoint behind it would let Ratis cut that. */
    @Test
    void aReplicaThatCannotKeepAConfigurationIsParkedBeforeIt() throws Exception {
        gather(1);
        onTheApplyingThread(() -> {
            for (long index = 2; index <= 3; index++) {
                configured(index);
                machine.notifyTermIndexUpdated(1, index);
            }
        });
        assertThat(health.problem().orElseThrow())
                .contains("entry at index 2, behind lsn 1", "the configuration of index 2 durable", "check the disk");
        assertNothingIsToldThatTheStoreLacks(1);
        assertThat(machine.checkpoint().index()).isEqualTo(1);
        assertThat(machine.takeSnapshot()).as("how far the log may be cut").isLessThanOrEqualTo(1);
    }

    private void configured(long index) {
        machine.notifyConfigurationChanged(1, index, RaftConfigurationProto.getDefaultInstance());
    }

    /** What it throws is thrown here. */
    private static void onTheApplyingThread(Runnable body) throws Exception {
        FutureTask<Void> task = new FutureTask<>(body, null);
        new Thread(task, "n1@group-StateMachineUpdater").start();
        task.get();
    }

    /** The second fails only as it is applied again, without the third. */
    @Test
    void anEntryThatFailsTheSecondTimeIsTheOneThatIsNamed() {
        failingCalls.addAll(List.of(3, 5));
        gather(1);
        gather(2);
        apply(3);
        HaltedEntry parked = health.poison().orElseThrow();
        assertThat(parked.lsn()).isEqualTo(new Lsn(2));
        assertThat(parked.index()).isEqualTo(2);
        assertThat(health.problem().orElseThrow()).contains("entry at index 2, behind lsn 1");
        assertNothingIsToldThatTheStoreLacks(1);
    }
}
