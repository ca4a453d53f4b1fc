package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.failover.operations.repair.ClusterRepair;
import io.quorate.failover.recovery.ClusterRecovery;
import io.quorate.failover.recovery.ShardRebuild;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.rocksdb.RocksDbStateStoreFactory;
import io.quorate.statemachine.shard.salvage.SetAsideDirectory;
import io.quorate.statemachine.shard.salvage.SetAsideReplica;
import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No repair, removal or recovery deletes the last copy of a write, and damaged copies together give back every write. */
@Tag("integration")
class LastCopyTest {

    private List<ShardId> shards;
    private ComparedNodes nodes;

    @TempDir
    private Path directory;

    @BeforeEach
    void createShards() throws IOException {
        nodes = new ComparedNodes(directory);
        shards = Stream.of("raft", "paxos")
                .map(engine -> nodes.create(engine, "kv", Consensus.of(engine)))
                .toList();
        put("first", "second", "third");
    }

    @AfterEach
    void stop() throws IOException {
        nodes.close();
    }

    private void put(String... keys) {
        Stream.of(keys).forEach(key -> shards.forEach(shard -> nodes.put(shard, shard + "-" + key)));
    }

    /** Flips a bit of a key in both shards' logs on a stopped node. */
    private void damage(int node, String key) throws IOException {
        try (Stream<Path> tree = Files.walk(nodes.data(node))) {
            for (Path file : tree.filter(path -> path.toString().matches(".*(/log_[^/]*|\\.wal)"))
                    .toList()) {
                byte[] bytes = Files.readAllBytes(file);
                for (ShardId shard : shards) {
                    int at = new String(bytes, StandardCharsets.ISO_8859_1).indexOf(shard + "-" + key);
                    if (at >= 0) {
                        bytes[at] ^= 1;
                        Files.write(file, bytes);
                    }
                }
            }
        }
    }

    /** Leaves n1 stopped with the only copy of an acknowledged write, because n3 was away and n2 goes back to an image. */
    private void forkAfterPaid() throws IOException {
        nodes.stop(2, 3);
        DiskImage.copy(nodes.data(2), directory.resolve("image"));
        nodes.start(2);
        put("paid");
        nodes.stop(1, 2);
        DurableFiles.deleteTree(nodes.data(2));
        Files.move(directory.resolve("image"), nodes.data(2));
        nodes.start(2, 3);
        put("other");
    }

    private List<String> repair() {
        ClusterRepair repair = new ClusterRepair(nodes.admin, line -> {});
        return repair.plan(task -> task.shard().filter(shards::contains).isPresent()).stream()
                .map(repair::run)
                .peek(result ->
                        assertThat(result.repaired()).as(result.detail()).isTrue())
                .map(ClusterRepair.Result::detail)
                .toList();
    }

    /** Returns what is saved of a node's only copy, with its binary entries decoded. */
    private String salvage(int node, ShardId shard) throws IOException {
        List<SetAsideReplica> copies = nodes.setAside(node, shard);
        assertThat(copies).as("the copies of %s on n%d", shard, node).hasSize(1);
        try (RocksDbStateStoreFactory stores = RocksDbStateStoreFactory.lan()) {
            String lines = Files.readString(
                    new SetAsideDirectory(nodes.data(node)).export(copies.get(0).id(), stores));
            return lines
                    + Pattern.compile("Base64\":\"([^\"]*)")
                            .matcher(lines)
                            .results()
                            .map(found -> Bytes.wrap(Base64.getDecoder().decode(found.group(1)))
                                    .utf8())
                            .toList();
        }
    }

    private void assertServes(ShardId shard, String... keys) {
        try (QuorateClient client = nodes.client()) {
            for (String key : keys) {
                assertThat(KvClient.of(client.shard(shard)).get(Bytes.utf8(shard + "-" + key)))
                        .as(key)
                        .isPresent();
            }
        }
    }

    @Test
    void aRepairKeepsTheOnlyCopyOfAWriteEvenAfterTheDamage() throws IOException {
        forkAfterPaid();
        damage(1, "second");
        nodes.start(1);
        assertThat(repair()).hasSize(2).allMatch(detail -> detail.contains("it has writes that the shard lacks"));
        for (ShardId shard : shards) {
            assertThat(salvage(1, shard)).contains(shard + "-first", shard + "-third", shard + "-paid");
            assertThat(nodes.setAside(1, shard).get(0).unread()).matches("entry \\d+ is damaged .*");
            nodes.awaitEqual(shard);
        }
    }

    @Test
    void aRepairKeepsACopyWhoseDamageHidesItsLastWrite() throws IOException {
        forkAfterPaid();
        damage(1, "paid");
        for (ShardId shard : shards) {
            Files.delete(
                    nodes.data(1).resolve("shards/" + nodes.admin.find(shard).groupId() + ".applied"));
        }
        nodes.start(1);
        assertThat(repair()).hasSize(2).allMatch(detail -> detail.contains("so it is kept"));
        shards.forEach(shard -> assertThat(nodes.setAside(1, shard)).hasSize(1));
    }

    @Test
    void repairsAndRemovalsOfCoveredReplicasLeaveNothing() throws IOException {
        nodes.stop(1);
        put("later");
        damage(1, "third");
        nodes.start(1);
        assertThat(repair()).containsExactly("refilled", "refilled");
        for (ShardId shard : shards) {
            nodes.admin.removePeer(shard, new NodeId("n2"));
            assertThat(Files.readString(nodes.data(2).resolve("shards/" + shard + ".shard")))
                    .contains("REMOVED");
            assertThat(nodes.setAside(1, shard)).isEmpty();
            assertThat(nodes.setAside(2, shard)).isEmpty();
        }
    }

    @Test
    void aRemovalKeepsTheOnlyCopyOfAWrite() throws IOException {
        forkAfterPaid();
        shards.forEach(shard -> nodes.admin.removePeer(shard, new NodeId("n1")));
        // Without this file, the Raft replica's write looks uncommitted, and only its removal compares it with the
        // shard.
        Files.delete(nodes.data(1)
                .resolve("shards/" + nodes.admin.find(shards.get(0)).groupId() + ".applied"));
        nodes.start(1);
        for (ShardId shard : shards) {
            nodes.admin.removePeer(shard, new NodeId("n1"));
            await().atMost(LocalCluster.TIMEOUT)
                    .until(() -> !nodes.setAside(1, shard).isEmpty());
            assertThat(salvage(1, shard)).contains(shard + "-paid");
        }
    }

    @Test
    void aRecoveryKeepsADamagedSurvivorThatHasAWriteOfItsOwn() throws IOException {
        forkAfterPaid();
        damage(1, "second");
        nodes.stop(3);
        nodes.start(1);
        ClusterRecovery recovery = new ClusterRecovery(nodes.admin, line -> {});
        assertThat(recovery.recover(recovery.plan(Set.of(new NodeId("n3")))).failures())
                .isEmpty();
        for (ShardId shard : shards) {
            assertServes(shard, "third", "other");
            assertThat(salvage(1, shard)).contains(shard + "-paid");
            assertThat(nodes.setAside(2, shard)).isEmpty();
        }
    }

    @Test
    void replicasThatAreDamagedInDifferentPlacesRebuildTheirShard() throws IOException {
        ShardRebuild rebuild = new ShardRebuild(nodes.admin, line -> {});
        assertThatThrownBy(() -> rebuild.plan(shards.get(0))).hasMessageContaining("has not lost its majority");
        nodes.stop(1, 2, 3);
        damage(1, "first");
        damage(2, "second");
        damage(3, "third");
        nodes.start(1, 2, 3);
        for (ShardId shard : shards) {
            await().atMost(LocalCluster.TIMEOUT)
                    .until(() -> !nodes.setAside(1, shard).isEmpty());
            ShardRebuild.Plan plan = rebuild.plan(shard);
            assertThat(plan.leftOut()).isZero();
            assertThat(rebuild.run(plan).failures()).isEmpty();
            assertServes(shard, "first", "second", "third");
            nodes.awaitEqual(shard);
        }
        await().atMost(LocalCluster.TIMEOUT)
                .untilAsserted(() -> assertThat(
                                NodeModules.calls(nodes.admin).everybody().setAside())
                        .isEmpty());
        assertThat(nodes.data(1).resolve("engines/paxos.damaged")).doesNotExist();
    }

    @Test
    void aRebuildKeepsTheWritesAfterAnEntryThatNoReplicaCanRead() throws IOException {
        nodes.stop(1, 2, 3);
        for (int node = 1; node <= 3; node++) {
            damage(node, "second");
        }
        nodes.start(1, 2, 3);
        ShardRebuild rebuild = new ShardRebuild(nodes.admin, line -> {});
        for (ShardId shard : shards) {
            ShardRebuild.Plan plan = rebuild.plan(shard);
            assertThat(plan.leftOut()).isPositive();
            assertThat(rebuild.run(plan).failures()).isEmpty();
            assertServes(shard, "first");
            assertThat(salvage(2, shard)).contains(shard + "-third");
        }
    }
}
