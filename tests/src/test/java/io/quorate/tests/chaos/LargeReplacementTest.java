package io.quorate.tests.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.local.NodeProcesses;
import io.quorate.cli.process.ProcessCluster;
import io.quorate.failover.FailoverAdmin;
import io.quorate.failover.plan.FailoverDecision;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.cluster.protocol.AdminReplies.Digest;
import io.quorate.statemachine.cluster.protocol.AdminReplies.ReplicaResult;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.kv.client.KvWritten;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.tests.cluster.SuiteEngine;
import io.quorate.topology.NodeId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Automatic failover replaces a killed voter of a shard with 1 GiB of random values, and the report says how long that took. */
@Tag("chaos")
class LargeReplacementTest {
    private static final ShardId SHARD = new ShardId("large");
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final int VALUE_BYTES = 256 << 10;
    private static final int VALUES = 4096;
    private static final int OUTSTANDING = 16;

    @Test
    void aShardOfOneGibibyteGetsItsNewVoter(@TempDir Path directory) throws Exception {
        Report report = Report.begin("replacement", 0);
        try (NodeProcesses nodes = new NodeProcesses(
                        ProcessCluster.open(directory.resolve("nodes"), true), 4, List.of("-Xmx512m"), "");
                ClusterAdmin admin = new ClusterAdmin(nodes.addresses(3), Optional.empty(), TIMEOUT, line -> {})) {
            nodes.found(admin, 3, 4);
            admin.typed().createShard(SHARD, KvApplication.NAME, NodeProcesses.ids(1, 3), 3, SuiteEngine.consensus());
            long began = System.nanoTime();
            fill(nodes.addresses(3));
            report.add("filled in " + (System.nanoTime() - began) / 1_000_000 + " ms");
            FailoverAdmin failover = FailoverAdmin.of(admin);
            failover.enable(Duration.ofSeconds(3));

            long killed = System.nanoTime();
            nodes.kill(3);
            await().atMost(TIMEOUT)
                    .until(() -> failover.history(100).stream()
                            .map(FailoverDecision::action)
                            .anyMatch(action -> action.addsMember()
                                    && action.shard().orElseThrow().id().equals(SHARD)));
            long decided = System.nanoTime();
            await().atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(500))
                    .until(() -> admin.members(SHARD).roles().get(new NodeId("n4")) == Role.VOTER);
            report.add("decided " + (decided - killed) / 1_000_000 + " ms after the kill; n4 votes "
                    + (System.nanoTime() - decided) / 1_000_000 + " ms after that");

            Map<String, ReplicaResult<Digest>> digests = admin.typed().digests(SHARD);
            assertThat(digests.get("n4").reply().orElseThrow().keys()).isGreaterThanOrEqualTo(VALUES);
            assertThat(digests.get("n4").reply().orElseThrow().sha256())
                    .isEqualTo(digests.get("n1").reply().orElseThrow().sha256());
        }
    }

    private static void fill(List<String> addresses) {
        SplittableRandom random = new SplittableRandom(0);
        try (QuorateClient client = QuorateClient.create(
                ClientConfig.of(addresses.toArray(String[]::new)).withTimeout(TIMEOUT))) {
            KvClient kv = KvClient.of(client.shard(SHARD));
            Deque<CompletableFuture<KvWritten>> outstanding = new ArrayDeque<>();
            for (int key = 0; key < VALUES; key++) {
                byte[] value = new byte[VALUE_BYTES];
                random.nextBytes(value);
                outstanding.add(kv.putAsync(Bytes.utf8("key " + (VALUES + key)), Bytes.wrap(value)));
                if (outstanding.size() == OUTSTANDING) {
                    outstanding.remove().join();
                }
            }
            outstanding.forEach(CompletableFuture::join);
        }
    }
}
