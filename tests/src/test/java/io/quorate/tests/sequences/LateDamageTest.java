package io.quorate.tests.sequences;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.shard.period.Bookmark;
import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.WriteConcern;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Damages checkpoint files that are too large for a starting node to read. */
@Tag("integration")
class LateDamageTest {
    private static final List<String> ENGINES = List.of("raft", "paxos", "gossip");

    private final DamagedCluster cluster = new DamagedCluster();
    private final Machine victim = cluster.nodes.get(0);

    @AfterEach
    void stop() {
        cluster.close();
    }

    /** Leaves a checkpoint with a large table, and a blob file with the value of k0. */
    private void fill(String shard) {
        try (QuorateClient client =
                        QuorateClient.create(ClientConfig.of(victim.address()).withTimeout(Waiting.LIMIT));
                ClusterAdmin admin = cluster.admin()) {
            KvClient kv = KvClient.of(client.shard(new ShardId(shard))).withConcern(WriteConcern.ALL);
            for (int key = 0; key < 4; key++) {
                byte[] value = new byte[key == 0 ? 300_000 : 100_000];
                new Random(key).nextBytes(value);
                kv.put(Bytes.utf8("k" + key), Bytes.wrap(value));
            }
            cluster.run("verify " + shard);
            admin.typed().checkpoint(new ShardId(shard));
            cluster.shards.put(shard, admin.find(new ShardId(shard)));
        }
    }

    private void create(String shard, String engine) {
        cluster.create(shard, engine, "kv");
        fill(shard);
    }

    private void createAlone() {
        try (ClusterAdmin admin = cluster.admin()) {
            admin.typed().createShard(new ShardId("alone"), "kv", List.of(new NodeId(victim.name)), 1);
        }
        fill("alone");
    }

    private Path file(String shard, String suffix) {
        String pattern = ".*" + cluster.shards.get(shard).groupId() + ".*/checkpoint\\..*" + suffix;
        return Disk.tree(victim.directory)
                .filter(file -> file.toString().matches(pattern))
                .max(Comparator.comparingLong(file -> file.toFile().length()))
                .orElseThrow();
    }

    private Bookmark bookmark(String shard) {
        return new Bookmark(
                victim.directory.resolve("shards/" + cluster.shards.get(shard).groupId() + ".scrub"));
    }

    private static String damage(Machine node, String shard) {
        return node.call("status", DescriptorJson.object())
                .orElseThrow()
                .path("damaged")
                .path(shard)
                .asString();
    }

    private void awaitDamage(String shard, String text) {
        await().atMost(Waiting.LIMIT)
                .untilAsserted(() -> assertThat(damage(victim, shard)).contains(text));
    }

    private void repair() {
        cluster.run("repair");
        cluster.discardGossipCopies();
        cluster.awaitHealthy();
        cluster.run("verify");
        assertThat(cluster.run("repair --scrub")).contains("nothing needs a repair");
    }

    @Test
    void aNodeServesFirstAndThenFindsTheDamage() throws IOException {
        ENGINES.forEach(engine -> create(engine, engine));
        create("footer", "raft");
        cluster.stopAll();
        ENGINES.forEach(shard -> Harm.FLIP.apply(file(shard, "blob")));
        byte[] table = Files.readAllBytes(file("footer", "sst"));
        table[table.length - 1] ^= 1;
        Files.write(file("footer", "sst"), table);
        bookmark("raft").write(Bytes.utf8("000001"));
        bookmark("paxos").write(Bytes.utf8(file("paxos", "blob").getFileName().toString()));
        Files.writeString(bookmark("gossip").file(), "damaged");

        cluster.start(cluster.nodes);
        assertThat(victim.replica("footer")).isEmpty();
        for (String shard : ENGINES) {
            assertThat(victim.replica(shard)).as(shard).isPresent();
            awaitDamage(shard, file(shard, "blob") + " has checksum");
        }

        victim.stop();
        victim.start();
        ENGINES.forEach(shard ->
                assertThat(victim.replica(shard)).as("known damage in " + shard).isEmpty());
        repair();
    }

    @Test
    void damageThatAReadOrApplyMeetsIsRepaired() {
        for (String shard : ENGINES) {
            create(shard, shard);
            Harm.FLIP.apply(file(shard, "blob"));
        }
        try (ClusterAdmin admin = cluster.admin();
                QuorateClient client =
                        QuorateClient.create(ClientConfig.of(victim.address()).withTimeout(Waiting.LIMIT))) {
            victim.refresh();
            assertThat(victim.keys("gossip")).isEmpty();
            for (String name : List.of("raft", "paxos")) {
                ShardId shard = new ShardId(name);
                admin.typed().transferLeadership(shard, new NodeId(victim.name));
                assertThat(victim.keys(name)).isEmpty();
                await().atMost(Waiting.LIMIT)
                        .until(() -> !admin.typed().leader(shard).node().value().equals(victim.name));
                KvClient.of(client.shard(shard))
                        .compareAndSet(Bytes.utf8("k0"), Optional.empty(), Optional.of(Bytes.EMPTY));
            }
        }
        ENGINES.forEach(shard -> awaitDamage(shard, "the running state is damaged"));
        repair();
    }

    @Test
    void aRaftLeaderDoesNotPassItsDamageOn() throws IOException {
        createAlone();
        victim.stop();
        Harm.FLIP.apply(file("alone", "blob"));
        victim.start();
        cluster.run("kv put alone after restart");

        Machine other = cluster.nodes.get(1);
        Reply added = cluster.attempt("peers add alone " + other.address() + " --timeout 4s");

        assertThat(added.code()).as(added.text()).isNotZero();
        assertThat(other.directory.resolve("shards/alone.shard"))
                .as(added.text())
                .exists();
        assertThat(Disk.tree(other.directory)).noneMatch(file -> file.toString().endsWith(".blob"));
        awaitDamage("alone", "has checksum");
    }

    @Test
    void damageThatAroseAfterTheStartIsReportedByTheSenderAndRefusedByTheReceiver() {
        createAlone();
        Harm.FLIP.apply(file("alone", "blob"));
        Machine other = cluster.nodes.get(1);

        cluster.attempt("peers add alone " + other.address() + " --observer --timeout 3s");

        awaitDamage("alone", "has checksum");
        assertThat(damage(other, "alone")).isEmpty();
        assertThat(Disk.tree(other.directory)).noneMatch(file -> file.toString().endsWith(".blob"));
    }

    @Test
    void aRaftLeaderDoesNotSendWhatItsScrubFoundDamaged() {
        createAlone();
        Harm.FLIP.apply(file("alone", "blob"));
        cluster.attempt("repair --scrub --timeout 3s");
        awaitDamage("alone", "has checksum");
        Machine other = cluster.nodes.get(1);

        cluster.attempt("peers add alone " + other.address() + " --observer --timeout 3s");

        assertThat(other.directory.resolve("shards/alone.shard")).exists();
        assertThat(Disk.tree(other.directory)).noneMatch(file -> file.toString().endsWith(".blob"));
    }

    @Test
    void checkpointsThatInheritDamageDoNotDisplaceTheLastIntactOne() throws IOException {
        List<String> shards = List.of("raft", "paxos");
        for (String shard : shards) {
            try (ClusterAdmin admin = cluster.admin()) {
                admin.typed()
                        .createShard(
                                new ShardId(shard), "kv", List.of(new NodeId(victim.name)), 1, Consensus.of(shard));
            }
            putAndCheckpoint(shard, "first");
            fill(shard);
        }
        victim.stop();
        shards.forEach(shard -> Harm.FLIP.apply(file(shard, "blob")));
        victim.start();
        for (String shard : shards) {
            List.of("second", "third", "fourth").forEach(key -> putAndCheckpoint(shard, key));
            awaitDamage(shard, "has checksum");
        }
        victim.stop();
        victim.start();

        await().atMost(Waiting.LIMIT).until(() -> cluster.setAside(victim).size() == shards.size());
        assertThat(cluster.setAside(victim)).allSatisfy(copy -> {
            assertThat(copy.lastLsn()).as(copy.toString()).isGreaterThanOrEqualTo(8);
            assertThat(cluster.salvage(copy)).contains("first", "fourth");
        });
        for (String shard : shards) {
            String pattern = ".*" + cluster.shards.get(shard).groupId() + ".*/checkpoint\\.[0-9_]+";
            assertThat(Disk.tree(victim.directory)
                            .filter(file -> file.toString().matches(pattern)))
                    .hasSize(4)
                    .anyMatch(checkpoint -> Disk.tree(checkpoint)
                            .noneMatch(file -> file.toString().endsWith(".blob")));
        }
    }

    private void putAndCheckpoint(String shard, String key) {
        try (QuorateClient client =
                        QuorateClient.create(ClientConfig.of(victim.address()).withTimeout(Waiting.LIMIT));
                ClusterAdmin admin = cluster.admin()) {
            KvClient.of(client.shard(new ShardId(shard))).put(Bytes.utf8(key), Bytes.EMPTY);
            admin.typed().checkpoint(new ShardId(shard));
        }
    }
}
