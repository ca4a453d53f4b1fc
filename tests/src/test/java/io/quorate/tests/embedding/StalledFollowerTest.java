package io.quorate.tests.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.process.FreePorts;
import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.raft.QuorateStateMachine;
import io.quorate.statemachine.raft.sync.RaftSync;
import io.quorate.statemachine.rocksdb.RocksDbMemory;
import io.quorate.statemachine.rocksdb.RocksDbStateStoreFactory;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.AutoCloseableLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower whose state machine stalls keeps receiving entries. They must wait on its disk, and not on its heap. */
@Tag("integration")
class StalledFollowerTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final List<String> COMMANDS =
            IntStream.range(0, 200).mapToObj(i -> i + " ".repeat(8000)).toList();

    @TempDir
    Path directory;

    private final RocksDbStateStoreFactory stores = new RocksDbStateStoreFactory(RocksDbMemory.lan());
    private final List<RaftServer> servers = new ArrayList<>();
    private final Recorder stalled = new Recorder(new CompletableFuture<>(), new CopyOnWriteArrayList<>());
    private final List<WeakReference<ByteString>> received = new ArrayList<>();
    private RaftGroup group;
    private RaftServer.Division follower;

    private record Recorder(CompletableFuture<Void> gate, List<String> applied) implements Application {
        @Override
        public String name() {
            return "recorder";
        }

        @Override
        public ApplyResult apply(LogEntry entry, StateTransaction state) {
            gate.join();
            applied.add(entry.payload().utf8());
            return new ApplyResult(false, Bytes.EMPTY);
        }

        @Override
        public Bytes query(Bytes query, StateView state) {
            return query;
        }
    }

    @BeforeEach
    void startGroup() throws IOException {
        List<Integer> ports = FreePorts.pick(2);
        RaftPeer voter = peer(ports.get(0), RaftPeerRole.FOLLOWER);
        RaftPeer neverLeader = peer(ports.get(1), RaftPeerRole.LISTENER);
        group = RaftGroup.valueOf(RaftGroupId.randomId(), voter, neverLeader);
        follower = start(neverLeader, stalled);
        RaftServer.Division leader =
                start(voter, new Recorder(CompletableFuture.completedFuture(null), new ArrayList<>()));
        await("a leader").atMost(PATIENCE).until(leader.getInfo()::isLeaderReady);
    }

    @AfterEach
    void stopGroup() throws IOException {
        stalled.gate().complete(null);
        for (RaftServer server : servers) {
            server.close();
        }
        stores.close();
    }

    @Test
    void unappliedEntriesLeaveTheHeapAndAreAppliedInOrderLater() throws IOException {
        sendCommands();
        await("only the log cache holds entries")
                .atMost(PATIENCE)
                .until(this::entriesOnHeap, count -> count < COMMANDS.size() / 4);

        stalled.gate().complete(null);
        await("the follower catches up")
                .atMost(PATIENCE)
                .until(() -> stalled.applied().size() >= COMMANDS.size());
        assertThat(stalled.applied()).isEqualTo(COMMANDS);
    }

    @Test
    void thePlantedMapOfRatisKeepsEveryEntry() throws IOException, ReflectiveOperationException {
        Object manager = field(follower, "transactionManager").get(follower);
        field(manager, "contexts").set(manager, new ConcurrentHashMap<>());
        sendCommands();
        assertThat(entriesOnHeap()).isEqualTo(COMMANDS.size());
    }

    @Test
    void aReplayAfterARestartDoesNotFillTheCache() throws IOException {
        sendCommands();
        stalled.gate().complete(null);
        follower.getRaftServer().close();
        Recorder replayed = new Recorder(stalled.gate(), new CopyOnWriteArrayList<>());
        follower = start(group.getPeer(follower.getId()), replayed);
        await("the replay").atMost(PATIENCE).until(() -> replayed.applied().equals(COMMANDS));

        readWholeLog();
        await("the cache shrinks").atMost(PATIENCE).until(() -> {
            follower.getRaftLog().get(1); // A cache miss repeats a signal that the evicting thread may have missed.
            return entriesOnHeap() < COMMANDS.size() / 2;
        });
    }

    @Test
    void missedEvictionsAreMadeUp() throws IOException {
        sendCommands();
        AutoCloseableLock blocksEviction = ((RaftLogBase) follower.getRaftLog()).writeLock();
        try {
            readWholeLog();
        } finally {
            blocksEviction.close();
        }
        sendCommands();
        await("the cache shrinks").atMost(PATIENCE).until(this::entriesOnHeap, count -> count < COMMANDS.size() / 2);
    }

    private void readWholeLog() throws IOException {
        received.clear();
        for (long index = 1; index < follower.getRaftLog().getNextIndex(); index++) {
            watch(index);
        }
    }

    private void watch(long index) throws IOException {
        received.add(new WeakReference<>(
                follower.getRaftLog().get(index).getStateMachineLogEntry().getLogData()));
    }

    private void sendCommands() throws IOException {
        try (RaftClient client = RaftClient.newBuilder()
                .setRaftGroup(group)
                .setProperties(new RaftProperties())
                .build()) {
            for (String command : COMMANDS) {
                long index = client.io().send(Message.valueOf(command)).getLogIndex();
                await("the follower stores the entry")
                        .atMost(PATIENCE)
                        .pollInterval(Duration.ofMillis(1))
                        .until(() -> follower.getRaftLog().getFlushIndex() >= index
                                && follower.getRaftLog().getNextIndex() > index);
                watch(index);
            }
        }
    }

    private long entriesOnHeap() {
        System.gc();
        return received.stream().filter(payload -> !payload.refersTo(null)).count();
    }

    private RaftServer.Division start(RaftPeer peer, Application application) throws IOException {
        Path home = directory.resolve(peer.getId().toString());
        RaftProperties properties = new RaftProperties();
        properties.set("raft.server.storage.dir", home.resolve("raft").toString());
        properties.set("raft.grpc.server.host", "127.0.0.1");
        properties.set("raft.grpc.server.port", peer.getAddress().split(":")[1]);
        properties.set("raft.server.log.append-entries.compose.enabled", "false");
        properties.set("raft.server.log.log-metadata.enabled", "false");
        properties.set("raft.server.log.segment.size.max", "32KB");
        properties.set("raft.server.log.segment.cache.num.max", "2");
        properties.set("raft.server.snapshot.trigger-when-stop.enabled", "false");
        Parameters parameters = new Parameters();
        RaftSync sync = QuorateStateMachine.prepare(properties, parameters, (id, failure) -> {});
        RaftServer server = RaftServer.newBuilder()
                .setServerId(peer.getId())
                .setGroup(group)
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setProperties(properties)
                .setParameters(parameters)
                .setStateMachineRegistry(
                        id -> new QuorateStateMachine(id, application, stores, home.resolve("live"), sync))
                .build();
        servers.add(0, server);
        server.start();
        return server.getDivision(group.getGroupId());
    }

    private static RaftPeer peer(int port, RaftPeerRole role) {
        return RaftPeer.newBuilder()
                .setId("n" + port)
                .setAddress("127.0.0.1:" + port)
                .setStartupRole(role)
                .build();
    }

    private static Field field(Object owner, String name) throws NoSuchFieldException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }
}
