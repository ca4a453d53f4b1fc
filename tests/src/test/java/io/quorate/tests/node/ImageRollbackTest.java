package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.rocksdb.RocksDbMemory;
import io.quorate.statemachine.rocksdb.RocksDbStateStoreFactory;
import io.quorate.statemachine.shard.compare.ReplicaComparisons;
import io.quorate.statemachine.shard.salvage.SetAsideDirectory;
import io.quorate.statemachine.shard.salvage.SetAsideReplica;
import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Node n2 goes back to an image that lacks an acknowledged write. Node n3 was away, so only n1 has that write. */
@Tag("integration")
class ImageRollbackTest {
    private List<ShardId> shards;

    @TempDir
    private Path directory;

    private ComparedNodes nodes;

    @AfterEach
    void stop() throws IOException {
        nodes.close();
    }

    @BeforeEach
    void acknowledgeAWriteAfterTheImage() throws IOException {
        nodes = new ComparedNodes(directory);
        shards = Stream.of("raft", "paxos")
                .map(engine -> nodes.create(engine, "kv", Consensus.of(engine)))
                .toList();
        put("early");
        nodes.stop(2, 3);
        DiskImage.copy(nodes.data(2), directory.resolve("image"));
        nodes.start(2);
        shards.forEach(shard -> nodes.admin.typed().transferLeadership(shard, new NodeId("n1")));
        put("paid");
    }

    private void put(String key) {
        shards.forEach(shard -> nodes.put(shard, key));
    }

    private void rollBack() throws IOException {
        nodes.stop(2);
        DurableFiles.deleteTree(nodes.data(2));
        Files.move(directory.resolve("image"), nodes.data(2));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theOnlyCopyIsSetAsideBeforeEntriesOrACheckpointOverwriteIt(boolean checkpoint) throws IOException {
        nodes.stop(1);
        rollBack();
        for (int epoch = 0; epoch < 3; epoch++) {
            nodes.start(2, 3);
            put("other" + epoch);
            if (checkpoint) {
                shards.forEach(nodes.admin.typed()::checkpoint);
            }
            nodes.stop(2, 3);
        }
        nodes.start(2, 3);
        put("last");
        nodes.start(1);

        for (ShardId shard : shards) {
            await().atMost(LocalCluster.TIMEOUT)
                    .until(() -> nodes.setAside(1, shard).size() == 1);
            SetAsideReplica kept = nodes.setAside(1, shard).get(0);
            assertThat(kept.reason()).contains("its log has forked");
            assertThat(new SetAsideDirectory(nodes.data(1))
                            .export(kept.id(), new RocksDbStateStoreFactory(RocksDbMemory.lan())))
                    .content()
                    .contains("\"key\":\"paid\"");
            nodes.rebuild(1, shard);
        }
        assertThat(ReplicaComparisons.differing(nodes.data(2)) + ReplicaComparisons.differing(nodes.data(3)))
                .isZero();
    }

    /**
     * The transfers put the write at a later index and term than the voters reach, so no comparison finds the fork. The logs conflict
     * only in runs where a split vote gives their next entries different terms.
     */
    @Test
    void votersThatHaveOnlyElectedALeaderSinceTheForkFollowTheOnlyCopy() throws IOException {
        ShardId raft = shards.get(0);
        nodes.start(3);
        put("common");
        nodes.stop(2, 3);
        DurableFiles.deleteTree(directory.resolve("image"));
        DiskImage.copy(nodes.data(2), directory.resolve("image"));
        nodes.start(2);
        for (String leader : List.of("n1", "n2", "n1", "n2", "n1", "n2", "n1")) {
            nodes.admin.typed().transferLeadership(raft, new NodeId(leader));
        }
        nodes.put(raft, "late");
        nodes.stop(1);
        rollBack();
        nodes.start(2, 3);
        assertThat(has(raft, "late")).isFalse();
        await().atMost(LocalCluster.TIMEOUT)
                .until(() -> nodes.status(2, raft).appliedIndex()
                        == nodes.status(3, raft).appliedIndex());
        nodes.start(1);

        await().atMost(LocalCluster.TIMEOUT).until(() -> nodes.status(1, raft).leads());
        nodes.put(raft, "after");
        assertThat(has(raft, "late")).isTrue();
        assertThat(Stream.of(1, 2, 3).flatMap(node -> nodes.setAside(node, raft).stream()))
                .isEmpty();
    }

    private boolean has(ShardId shard, String key) {
        try (QuorateClient client = nodes.client()) {
            return KvClient.of(client.shard(shard)).get(Bytes.utf8(key)).isPresent();
        }
    }

    /** No write makes the leader notice the loss, and the wait ends before a quiet follower's next heartbeat of its own is due. */
    @Test
    void anIdleLeaderKeepsAskingAVoterThatReturnsWithLess() throws IOException {
        ShardId raft = shards.get(0);
        nodes.start(3);
        put("more");
        nodes.awaitEqual(raft);
        rollBack();
        nodes.start(2);

        await().atMost(Duration.ofSeconds(25))
                .until(() -> nodes.status(2, raft).appliedIndex()
                        == nodes.status(1, raft).appliedIndex());
        for (ShardId shard : shards) {
            nodes.awaitEqual(shard);
            await().atMost(LocalCluster.TIMEOUT)
                    .until(() -> nodes.status(2, shard).health().isEmpty());
        }
    }

    /** An observer cannot win the election itself, so only its report keeps the voters from forking the log. */
    @Test
    void votersThatLearnOfTheirLossElectNoLeaderWithoutTheWrite() throws IOException {
        nodes.start(3);
        for (ShardId shard : shards) {
            nodes.admin.removePeer(shard, new NodeId("n1"));
            nodes.admin.addPeer(shard, nodes.address(1), false);
        }
        nodes.stop(2, 3);
        for (int node : List.of(2, 3)) {
            DiskImage.copy(nodes.data(node), directory.resolve("image" + node));
        }
        nodes.start(2, 3);
        nodes.stop(1);
        put("late");
        nodes.start(1);
        put("later");
        Lsn acknowledged = nodes.status(1, shards.get(1)).applied();
        nodes.stop(2, 3);
        for (int node : List.of(2, 3)) {
            DurableFiles.deleteTree(nodes.data(node));
            Files.move(directory.resolve("image" + node), nodes.data(node));
        }

        nodes.start(2);
        assertThat(nodes.status(2, shards.get(0)).health().orElseThrow()).contains("returned with less");
        nodes.start(3);
        await().atMost(LocalCluster.TIMEOUT)
                .until(() -> Stream.of(2, 3)
                        .anyMatch(node -> nodes.status(node, shards.get(0))
                                .health()
                                .orElse("")
                                .contains("waits for a leader")));
        // Paxos voters can fetch what they lack from the observer.
        await().atMost(LocalCluster.TIMEOUT)
                .until(() -> nodes.status(2, shards.get(1)).applied().equals(acknowledged));
        assertThat(ReplicaComparisons.differing(nodes.data(1))).isZero();

        assertThatAReopenedVoterStillWaits(shards.get(0));
    }

    /** Node n2 starts alone, so it learns of the write only while it runs. In the end, no other node that runs knows of it. */
    private void assertThatAReopenedVoterStillWaits(ShardId raft) throws IOException {
        Callable<Boolean> waits =
                () -> nodes.status(2, raft).health().orElse("").contains("waits for a leader");
        nodes.stop(1, 2, 3);
        nodes.start(2, 1, 3);
        await().atMost(LocalCluster.TIMEOUT).until(waits);

        nodes.stop(1, 3);
        nodes.host("n2").reopen(raft);
        nodes.start(3);
        // Either n2 refuses its vote to n3, or it wins one election after the other and declines each time.
        long epoch = nodes.status(3, raft).epoch();
        await().atMost(LocalCluster.TIMEOUT)
                .until(() -> waits.call() || nodes.status(3, raft).epoch() >= epoch + 3);
    }
}
