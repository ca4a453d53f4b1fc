package io.quorate.tests.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.raft.RatisShardHost;
import io.quorate.statemachine.shard.multimaster.MultiMasterReplica;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.tests.cluster.DiskImages;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.SmallSegments;
import io.quorate.topology.Consensus;
import io.quorate.topology.Generation;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ReplicaRoster;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.condition.JRE;
import org.junit.jupiter.api.io.TempDir;

/** A node starts from what a crash leaves at each step of bootstrapping, joining, filling and removing a replica. */
@Tag("chaos")
@EnabledForJreRange(max = JRE.JAVA_17, disabledReason = "it watches the files with a security manager")
class InterruptedReplicaTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    private InProcessCluster cluster;
    private ShardDescriptor other;
    private ShardDescriptor own;
    private ShardDescriptor joined;

    @Test
    void onRaft() throws IOException {
        everyImageStartsWithoutDamageAndTheStepCanBeRepeated("raft");
    }

    @Test
    void onPaxos() throws IOException {
        everyImageStartsWithoutDamageAndTheStepCanBeRepeated("paxos");
    }

    @Test
    void onGossip() throws IOException {
        everyImageStartsWithoutDamageAndTheStepCanBeRepeated("gossip");
    }

    private void everyImageStartsWithoutDamageAndTheStepCanBeRepeated(String engine) throws IOException {
        try (InProcessCluster nodes = new InProcessCluster(
                directory,
                List.of(KvApplication::new),
                config -> config.withRaft(SmallSegments.keeping(1, 1 << 10))
                        .withCheckpoints(Duration.ofHours(1), 1L << 30))) {
            cluster = nodes;
            List<Peer> peers = cluster.startAll(2);
            other = describe("other", peers.get(1), engine);
            cluster.host("n2").found(other);
            own = describe("own", peers.get(1), engine);
            joined = describe("joined", peers.get(0), engine);
            fillOnFirstNode();

            List<Path> beforeRemoval;
            List<Path> images;
            try (DiskImages disk =
                    DiskImages.of(cluster.directory("n2"), Files.createDirectory(directory.resolve("images")))) {
                cluster.host("n2").found(own);
                add(peers.get(1));
                beforeRemoval = disk.soFar();
                cluster.host("n2").remove(joined);
                images = disk.soFar();
            }
            cluster.stop("n1");
            cluster.stop("n2");

            List<String> received = new ArrayList<>();
            for (Path image : images) {
                DiskImages.filesOf(image).forEach(file -> received.add(file.toString()));
                start(image, beforeRemoval.contains(image));
            }
            assertThat(received)
                    .as("a checkpoint was installed")
                    .anyMatch(file -> file.matches(".*" + joined.groupId() + ".*/checkpoint\\..*"));
        }
    }

    private ShardDescriptor describe(String name, Peer member, String engine) {
        return new ShardDescriptor(cluster.id(), new ShardId(name), Generation.FIRST, "kv", List.of(member))
                .withConsensus(Consensus.of(engine));
    }

    /** Writes enough that the log before a checkpoint goes, and a new member needs that checkpoint. */
    private void fillOnFirstNode() throws IOException {
        cluster.host("n1").found(joined);
        try (QuorateClient client = cluster.client(UnaryOperator.identity())) {
            Bytes put = KvCommand.put(Bytes.utf8("key"), Bytes.wrap(new byte[12_000]))
                    .encode();
            for (int i = 0; i < 60; i++) {
                assertThat(client.shard(joined.shard()).appendAndWait(put)).isInstanceOf(Committed.class);
            }
        }
        cluster.shard("n1", joined).checkpoint(TIMEOUT).join();
    }

    private void add(Peer newcomer) {
        cluster.open("n2", joined);
        ManagedShard first = cluster.shard("n1", joined);
        if (first instanceof MultiMasterReplica replica) {
            ReplicaRoster roster = replica.group().roster().orElseThrow().with(newcomer);
            replica.group().configure(roster).join();
            ((MultiMasterReplica) cluster.shard("n2", joined))
                    .group()
                    .configure(roster)
                    .join();
        } else {
            first.membership().put(newcomer, TIMEOUT).join();
        }
        await().atMost(TIMEOUT).ignoreExceptions().until(() -> digestOn("n2").equals(digestOn("n1")));
    }

    private String digestOn(String node) {
        return cluster.shard(node, joined).digest().join().sha256();
    }

    private void start(Path image, boolean beforeRemoval) throws IOException {
        String files = image.getFileName() + " with " + DiskImages.filesOf(image);
        DiskImages.replace(cluster.directory("n2"), image);
        try {
            RatisShardHost host = cluster.start("n2");
            assertThat(host.shards().damaged().reasons()).isEmpty();
            assertThat(host.shards().find(other.shard()).orElseThrow().status().health())
                    .isEmpty();
            host.found(own);
            if (beforeRemoval) {
                host.join(joined);
                assertThat(host.shards().all()).hasSize(3);
            } else {
                host.remove(joined);
                assertThat(host.shards().all()).hasSize(2);
            }
            cluster.stop("n2");
        } catch (IOException | RuntimeException | AssertionError e) {
            throw new AssertionError(e + " in " + files, e);
        }
    }
}
