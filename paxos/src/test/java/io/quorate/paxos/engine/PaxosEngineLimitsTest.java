package io.quorate.paxos.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.paxos.core.Message;
import io.quorate.paxos.engine.LinkedEngines.Node;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.engine.ConsensusEngine.Start;
import io.quorate.wal.engine.ConsensusGroup.Status;
import io.quorate.wal.engine.LogGuard;
import io.quorate.wal.io.SimulatedDisk;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.transfer.CheckpointRequest;
import io.quorate.wal.transfer.CheckpointRequest.Step;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Overload, and races between the groups of one node. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class PaxosEngineLimitsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Peer FIRST = LinkedEngines.peer(1);
    private static final ShardDescriptor ALONE = LinkedEngines.shard("alone", List.of(FIRST));

    @TempDir
    Path root;

    private LinkedEngines nodes;

    @BeforeEach
    void link() {
        nodes = new LinkedEngines(root);
    }

    @AfterEach
    void stop() throws IOException {
        nodes.close();
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(5));
    }

    /** Opens a shard on the given nodes, and returns its leader. */
    private static RecordingReplica open(ShardDescriptor shard, Node... members) throws IOException {
        for (Node node : members) {
            node.engine.open(shard, Start.BOOTSTRAP);
        }
        members[0].replica(shard).group.campaign();
        return await().until(
                        () -> Stream.of(members)
                                .map(node -> node.replica(shard))
                                .filter(replica -> replica.group.status() == Status.LEADER)
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    @Test
    void aReplicaThatFindsTheLogOverloadedAsksToBeReopened() throws IOException {
        nodes.electionTimeout = Duration.ofMillis(500); // The test waits for two elections, and any leader will do.
        SimulatedDisk disk = new SimulatedDisk();
        Node node = nodes.start(FIRST, disk);
        RecordingReplica busy = open(ALONE, node);
        ShardDescriptor late = LinkedEngines.shard("late", List.of(FIRST, LinkedEngines.peer(2)));
        node.engine.open(late, Start.BOOTSTRAP);
        CompletableFuture<Void> gate = new CompletableFuture<>();
        try {
            nodes.passes = packet -> packet.items().isEmpty();
            nodes.start(LinkedEngines.peer(2)).engine.open(late, Start.BOOTSTRAP);
            disk.duringNextSync(gate::join);
            long before = busy.group.progress().logged();
            busy.append("a".repeat(1 << 20));
            await().until(() -> busy.group.progress().logged() > before);
            nodes.passes = packet -> true; // An election needs a promise, which congestion does not hold back.
            await().until(() -> node.toReopen.contains(late.groupId()));
        } finally {
            gate.complete(null);
        }
        assertThat(node.replica(late).group.problem().orElseThrow()).contains("bytes behind");
        assertThat(node.replica(late).logFailure).isNotDone();
        node.engine.close(late.groupId());
        // Like a node, the test tries again until the queue has room.
        await().ignoreExceptionsInstanceOf(IOException.class).untilAsserted(() -> node.engine.open(late, Start.JOIN));
        await().until(() -> node.replica(late).group.leader().isPresent());
    }

    @Test
    void aCandidateThatLearnsThatItMayNotLeadLetsTheOthersElect() throws IOException {
        nodes.electionTimeout = Duration.ofMinutes(10); // No candidacy ends because it has stalled.
        nodes.pace = Optional.of(Duration.ofMillis(100));
        AtomicBoolean prepared = new AtomicBoolean();
        nodes.passes = packet -> {
            if (packet.items().stream().anyMatch(item -> item.message() instanceof Message.Prepare)) {
                prepared.set(true);
            }
            return true;
        };
        List<Peer> peers = List.of(FIRST, LinkedEngines.peer(2), LinkedEngines.peer(3));
        Node[] members = {nodes.start(FIRST), nodes.start(peers.get(1)), nodes.start(peers.get(2))};
        for (Node node : members) {
            // Only the first node may campaign until it has sent a prepare, and only the others after that.
            node.attached = replica -> replica.guard = new LogGuard() {
                @Override
                public boolean mayElect(PeerId candidate) {
                    return !candidate.equals(node.self()) || candidate.equals(FIRST.id()) != prepared.get();
                }
            };
        }
        ShardDescriptor shard = LinkedEngines.shard("guarded", peers);

        RecordingReplica leader = open(shard, members);

        assertThat(leader).isNotSameAs(members[0].replica(shard));
        assertThat(members[0].replica(shard).hasLed).isFalse();
    }

    @Test
    void manyBusyGroupsEachApplyTheirOwnEntriesInOrder() throws IOException {
        List<Peer> peers = List.of(FIRST, LinkedEngines.peer(2), LinkedEngines.peer(3));
        Node[] members = {nodes.start(FIRST), nodes.start(peers.get(1)), nodes.start(peers.get(2))};
        Map<ShardDescriptor, ShardWriter> writers = new HashMap<>();
        for (int i = 0; i < 24; i++) {
            ShardDescriptor shard = LinkedEngines.shard("s" + i, peers);
            open(shard, members);
            writers.put(shard, nodes.writer(shard));
        }
        List<String> suffixes = List.of("a", "b", "c", "d", "e");
        suffixes.forEach(suffix -> writers.forEach((shard, writer) -> writer.send(shard.shard() + suffix)));
        writers.values().forEach(ShardWriter::finish);
        for (ShardDescriptor shard : writers.keySet()) {
            List<String> expected =
                    suffixes.stream().map(suffix -> shard.shard() + suffix).toList();
            await().untilAsserted(() -> assertThat(members)
                    .allSatisfy(node -> assertThat(node.replica(shard).texts).isEqualTo(expected)));
        }
    }

    @Test
    void anOpenThatTheEnginesCloseOvertakesClosesItsListener() throws IOException {
        Node node = nodes.start(FIRST);
        node.attached = replica -> assertThatCode(() -> nodes.stop(node)).doesNotThrowAnyException();
        assertThatThrownBy(() -> node.engine.open(ALONE, Start.BOOTSTRAP)).hasMessageContaining("engine is closed");
        assertThat(node.replica(ALONE).closed).isTrue();
    }

    @Test
    void checkpointRequestsAreRefusedWhileTooManyWaitForTheDisk() throws IOException {
        Node node = nodes.start(FIRST);
        CompletableFuture<Void> gate = new CompletableFuture<>();
        open(ALONE, node).listing = gate::join;
        Bytes begin = new CheckpointRequest(Step.BEGIN, ALONE.groupId(), 0, 0, 0).encode();
        Supplier<CompletableFuture<Bytes>> call = () -> node.call(FIRST.address(), begin, TIMEOUT);
        List<CompletableFuture<Bytes>> waiting =
                Stream.generate(call).limit(PaxosEngine.MAX_CALLS).toList();
        CompletableFuture<Bytes> excess = call.get();
        gate.complete(null);
        assertThatThrownBy(excess::join).hasMessageContaining("already waiting");
        waiting.forEach(admitted -> assertThatThrownBy(admitted::join).hasMessageContaining("no checkpoint yet"));
        assertThatThrownBy(call.get()::join).hasMessageContaining("no checkpoint yet");
    }

    @Test
    @Tag("integration")
    void aShardThatNamesAPeersOldAddressReachesItAtTheOneThatAnotherShardNames() throws IOException {
        Peer old = LinkedEngines.peer(2);
        Peer moved = new Peer(old.id(), "elsewhere:1", old.role());
        Node first = nodes.start(FIRST);
        Node second = nodes.start(moved);
        open(LinkedEngines.shard("current", List.of(FIRST, moved)), first, second);
        ShardDescriptor stale = LinkedEngines.shard("stale", List.of(FIRST, old));
        assertThat(open(stale, first, second).append("a")).succeedsWithin(TIMEOUT);
    }

    @Test
    void aShardReplaysOneEntryAtATimeWhileAnotherHoldsTheNodesMemory() throws IOException {
        Node node = nodes.start(FIRST, new SimulatedDisk(), 100_000);
        String large = "a".repeat(140_000);
        RecordingReplica writer = open(ALONE, node);
        for (int i = 0; i < 5; i++) {
            writer.append(large).join();
        }
        node.engine.close(ALONE.groupId());
        RecordingReplica slow = open(LinkedEngines.shard("slow", List.of(FIRST)), node);
        CompletableFuture<Void> applying = new CompletableFuture<>();
        CompletableFuture<Boolean> gate = new CompletableFuture<>();
        slow.applies = text -> applying.complete(null) && gate.join();
        try {
            slow.append(large);
            applying.join();
            RecordingReplica replayed = open(ALONE, node);
            await().until(() -> replayed.texts.size() == 5);
            assertThat(replayed.batched).as("only no-ops share the window").hasValueLessThanOrEqualTo(2);
        } finally {
            gate.complete(true);
        }
    }
}
