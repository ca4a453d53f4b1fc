package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.WriteConcern;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node returns with replicas that the cluster has replaced meanwhile. It shares no shard with any node that knows. */
@Tag("integration")
class SleepingNodeTest {
    private static final List<Consensus> ENGINES = List.of(Consensus.RAFT, LossScenario.PAXOS, Consensus.GOSSIP);
    private static final NodeId SLEEPER = new NodeId("n2");

    @TempDir
    private Path directory;

    private LossScenario cluster;

    @BeforeEach
    void startAMetadataVoterAndAnotherNode() throws IOException {
        cluster = new LossScenario(directory, "n1");
        cluster.admin.addNode(cluster.nodes.start("n2").address());
        await(() -> !cluster.host("n2")
                .shards()
                .addresses()
                .nodesAt(cluster.nodes.address("n1"))
                .isEmpty());
    }

    @AfterEach
    void stop() throws IOException {
        cluster.close();
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await().atMost(LocalCluster.TIMEOUT).ignoreExceptions().until(condition);
    }

    private List<ShardId> createOnEachEngine(String prefix, String node) {
        return ENGINES.stream()
                .map(engine -> cluster.create(prefix + engine.engine(), engine, node))
                .toList();
    }

    private void put(String seed, ShardId shard, String key) {
        try (QuorateClient client = QuorateClient.of(cluster.nodes.address(seed))) {
            KvClient.of(client.shard(shard)).put(Bytes.utf8(key), Bytes.utf8("v"));
        }
    }

    private boolean has(ShardId shard, String key) {
        return KvClient.of(cluster.client.shard(shard)).get(Bytes.utf8(key)).isPresent();
    }

    @Test
    void anImageServesNeitherMovedNorRecreatedShards() throws IOException {
        List<ShardId> moved = createOnEachEngine("moved-", "n2");
        List<ShardId> recreated = createOnEachEngine("again-", "n2");
        List<ShardId> all = Stream.concat(moved.stream(), recreated.stream()).toList();
        all.forEach(shard -> put("n2", shard, "old"));
        cluster.stop("n2");
        DiskImage.copy(directory.resolve("n2"), directory.resolve("image"));
        cluster.start("n2");
        for (ShardId shard : moved) {
            cluster.admin.addPeer(shard, cluster.nodes.address("n1"), true);
            cluster.admin.removePeer(shard, SLEEPER);
        }
        recreated.forEach(cluster.admin.typed()::removeShard);
        createOnEachEngine("again-", "n1");
        cluster.stop("n2");
        Files.move(directory.resolve("n2"), directory.resolve("discarded"));
        Files.move(directory.resolve("image"), directory.resolve("n2"));
        cluster.start("n2");

        all.forEach(shard -> put("n2", shard, "new"));
        assertThat(all).as("writes through the old seed").allMatch(shard -> has(shard, "new"));
        await(() -> cluster.host("n2").shards().all().size() == 2
                && cluster.host("n2").shards().authority().problems().size() == 2);
        LogRecord record = LogRecord.sessionless(EntryKind.USER, Bytes.EMPTY);
        for (ManagedShard rival : cluster.host("n2").shards().all()) {
            assertThat(rival.append(record, WriteConcern.ONE, LocalCluster.TIMEOUT)
                            .join())
                    .as("a write to a rival")
                    .isInstanceOf(AppendOutcome.Rejected.class);
        }
        cluster.admin.removePeer(moved.get(0), SLEEPER);
        cluster.admin.addPeer(moved.get(1), cluster.nodes.address("n2"), true);
        cluster.admin.removePeer(moved.get(1), new NodeId("n1"));
        assertThat(moved).allMatch(shard -> has(shard, "old") && has(shard, "new"));
        assertThat(cluster.host("n2").shards().authority().problems()).isEmpty();
    }

    @Test
    void aRemovedNodeThatRanAloneStopsAtFirstContactAndKeepsItsWrites() throws IOException {
        ShardId shard = cluster.create("gossip", Consensus.GOSSIP, "n2 n1");
        cluster.stop("n2");
        cluster.admin.removePeer(shard, SLEEPER);
        cluster.admin.typed().removeNode(SLEEPER);
        cluster.stop("n1");
        cluster.start("n2");
        put("n2", shard, "alone");
        cluster.start("n1");

        await(() -> cluster.nodes.node("n2").dismissal().isPresent());
        await(() -> has(shard, "alone"));
    }

    @Test
    void shardsServeWithoutTheMetadataUntilTheirNodeIsDeclaredLost() throws IOException {
        List<ShardId> shards = createOnEachEngine("", "n2");
        cluster.stop("n1 n2");
        cluster.start("n2");
        shards.forEach(shard -> put("n2", shard, "key"));
        cluster.stop("n2");
        cluster.start("n1");
        cluster.recover("n2", step -> {});
        cluster.stop("n1");
        cluster.start("n2 n1");

        await(() -> cluster.nodes.node("n2").host().stream()
                .noneMatch(host -> host.shards().authority().facts().lost().isEmpty()));
        cluster.stop("n1 n2");
        assertThat(catchThrowable(() -> cluster.start("n2")))
                .as("the start of a lost node")
                .hasMessageContaining("declared lost");
    }
}
