package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.cli.process.FreePorts;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeBuilder;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.statemachine.raft.RatisSettings;
import io.quorate.statemachine.raft.TransferLimits;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.tests.cluster.Replicas;
import io.quorate.tests.cluster.SuiteEngine;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.TransferBudget;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A new peer receives its shard as a checkpoint. */
@Tag("integration")
class CheckpointTransferTest {
    private static final ShardId SHARD = new ShardId("s");
    private static final Bytes FILLER = Bytes.wrap(new byte[512 << 10]);

    private final List<Integer> ports = FreePorts.pick(2);
    private final String first = "127.0.0.1:" + ports.get(0);
    private final String second = "127.0.0.1:" + ports.get(1);

    private final List<String> progress = new CopyOnWriteArrayList<>();

    @TempDir
    private Path directory;

    private ClusterAdmin admin() {
        return new ClusterAdmin(List.of(first), Optional.empty(), LocalCluster.TIMEOUT, progress::add);
    }

    private void writeCheckpoint(ClusterAdmin admin) {
        writeCheckpoint(admin, 0);
    }

    private void writeCheckpoint(ClusterAdmin admin, int mebibytes) {
        admin.init(1);
        admin.typed().createShard(SHARD, "kv", List.of(), 1, SuiteEngine.consensus());
        try (QuorateClient client = QuorateClient.of(first)) {
            KvClient.of(client.shard(SHARD)).put(Bytes.utf8("k"), Bytes.utf8("v"));
            for (int key = 0; key < mebibytes; key++) {
                byte[] value = new byte[1 << 20];
                new Random(key).nextBytes(value);
                KvClient.of(client.shard(SHARD)).put(Bytes.utf8("k" + key), Bytes.wrap(value));
            }
            if (!SuiteEngine.isRaft()) {
                // Raft sends every new peer a checkpoint. Other engines do so only after they have compacted their log.
                for (long sent = 0; sent < RatisSettings.lan().keptBytes() * 9 / 8; sent += FILLER.length()) {
                    KvClient.of(client.shard(SHARD)).put(Bytes.utf8("filler"), FILLER);
                }
            }
        }
        admin.typed().checkpoint(SHARD);
    }

    private static ManagedShard replica(QuorateNode node) {
        return node.host().orElseThrow().shards().find(SHARD).orElseThrow();
    }

    private static Path checkpointFile(Path data, ManagedShard shard) throws IOException {
        Path checkpoints = Replicas.checkpoints(data, shard.descriptor());
        try (Stream<Path> files = Files.walk(checkpoints)) {
            return files.filter(file -> file.toString().endsWith(".sst"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    @Test
    void anyPathOfADataDirectoryWorks() throws IOException {
        Path relative = Path.of("").toAbsolutePath().relativize(directory);
        Path linked = Files.createDirectory(directory.resolve("linked"));
        Files.createSymbolicLink(directory.resolve("link"), linked);
        try (QuorateNode n1 = QuorateNode.lan("n1", first, relative.resolve("absent/../one, ${user.name}"));
                QuorateNode n2 = QuorateNode.lan("n2", second, relative.resolve("./link/two words"));
                ClusterAdmin admin = admin()) {
            writeCheckpoint(admin);
            admin.addPeer(SHARD, second, true);

            assertThat(checkpointFile(directory.resolve("one, ${user.name}"), replica(n1)))
                    .hasSameBinaryContentAs(checkpointFile(linked.resolve("two words"), replica(n2)));
            assertThat(replica(n1).status().peers()).hasSize(2);
        }
    }

    @Test
    void aTransferContinuesWhereItWasWhenItsReceiverRestarts() throws IOException {
        RatisSettings slow = RatisSettings.lan().withTransfers(new TransferLimits(1, 1 << 20));
        NodeBuilder receiver = QuorateNode.builder("n2", second, directory.resolve("n2"));
        try (QuorateNode n1 = QuorateNode.builder("n1", first, directory.resolve("n1"))
                        .raft(slow)
                        .start();
                ClusterAdmin admin = admin()) {
            writeCheckpoint(admin, 4);
            TransferBudget sent = n1.host().orElseThrow().shards().transfers();
            CompletableFuture<?> added;
            try (QuorateNode n2 = receiver.start()) {
                added = CompletableFuture.runAsync(() -> admin.addPeer(SHARD, second, true));
                await().atMost(LocalCluster.TIMEOUT)
                        .ignoreException(NoSuchElementException.class)
                        .until(() -> replica(n2).status().receivedBytes() >= 2 << 20);
                await().atMost(LocalCluster.TIMEOUT)
                        .until(() -> progress.stream().anyMatch(line -> line.endsWith("of a checkpoint of 4 MiB")));
            }
            try (QuorateNode n2 = receiver.start()) {
                added.join();

                assertThat(replica(n2).status().peers()).hasSize(2);
                assertThat(sent.sending().bytes()).isBetween(4L << 20, (4L << 20) * 13 / 10);
                assertThat(sent.sending().active()).isZero();
                assertThat(replica(n2).status().receivedBytes()).isZero();
            }
        }
    }

    @Test
    void aTransferThatKeepsFailingShowsInHealthUntilItSucceeds() throws IOException {
        try (QuorateNode n1 = QuorateNode.lan("n1", first, directory.resolve("n1"));
                QuorateNode n2 = QuorateNode.lan("n2", second, directory.resolve("n2"));
                ClusterAdmin admin = admin()) {
            writeCheckpoint(admin);
            Path file = checkpointFile(directory.resolve("n1"), replica(n1));
            Path aside = Files.move(file, directory.resolve("aside"));

            CompletableFuture<?> added = CompletableFuture.runAsync(() -> admin.addPeer(SHARD, second, true));
            // A Raft leader asks for the transfer, and on Paxos the receiver does. That side reports the failure.
            QuorateNode active = SuiteEngine.isRaft() ? n1 : n2;
            String other = SuiteEngine.isRaft()
                    ? "to " + n2.identity().peer()
                    : "from " + n1.identity().peer();
            String problem = await().atMost(LocalCluster.TIMEOUT)
                    .ignoreException(NoSuchElementException.class)
                    .until(() -> replica(active).status().health().orElse(""), text -> text.contains("transfer"));
            assertThat(problem).contains("checkpoint transfer " + other, file.getFileName() + "");

            Files.move(aside, file);
            added.join();
            assertThat(replica(active).status().health()).isEmpty();
            assertThat(replica(n1).status().peers()).hasSize(2);
        }
    }
}
