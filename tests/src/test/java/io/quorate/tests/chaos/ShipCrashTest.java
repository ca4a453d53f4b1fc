package io.quorate.tests.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.local.NodeProcesses;
import io.quorate.cli.process.ProcessCluster;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.cluster.protocol.AdminReplies.Digest;
import io.quorate.statemachine.cluster.protocol.AdminReplies.ReplicaResult;
import io.quorate.statemachine.cluster.ship.ShipTarget;
import io.quorate.statemachine.logapp.LogApplication;
import io.quorate.statemachine.logapp.LogCommand;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.tests.cluster.SuiteEngine;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.slot.SlotCommand;
import io.quorate.wal.slot.SlotCommand.Operation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A million entries on their way to a standby, while node processes of both sides are killed. */
@Tag("chaos")
class ShipCrashTest {
    private static final ShardId SHARD = new ShardId("s1");
    private static final int ENTRIES = 1_000_000;
    private static final int CRASHES = 20;
    private static final int OUTSTANDING = 2048;
    private static final int NODES = 3;
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    @TempDir
    Path directory;

    private NodeProcesses start(String name) throws IOException, InterruptedException {
        NodeProcesses nodes = new NodeProcesses(
                ProcessCluster.open(directory.resolve(name), false), NODES, List.of("-Xmx256m"), "memory: 64MiB\n");
        nodes.launchAll(NODES);
        return nodes;
    }

    private static ClusterAdmin admin(NodeProcesses nodes) {
        return new ClusterAdmin(nodes.addresses(NODES), Optional.empty(), PATIENCE, line -> {});
    }

    /** Every replica at one LSN, with what it has; empty while they differ. */
    private static Optional<String> state(ClusterAdmin admin) {
        Set<String> states = new HashSet<>();
        for (ReplicaResult<Digest> digest : admin.typed().digests(SHARD).values()) {
            states.add(digest.reply().map(it -> it.lsn() + " " + it.sha256()).orElse(""));
        }
        return states.size() == 1 ? Optional.of(states.iterator().next()) : Optional.empty();
    }

    @Test
    void aMillionEntriesArriveThroughTwentyCrashesOnBothSides() throws Exception {
        try (NodeProcesses first = start("a");
                NodeProcesses second = start("b");
                ClusterAdmin primary = admin(first);
                ClusterAdmin standby = admin(second)) {
            primary.init(NODES);
            standby.init(NODES);
            primary.typed().createShard(SHARD, LogApplication.NAME, List.of(), NODES, SuiteEngine.consensus());
            standby.typed().createStandby(SHARD, LogApplication.NAME, List.of(), NODES, SuiteEngine.consensus());
            String target = new ShipTarget(second.addresses(NODES), Optional.empty(), Compression.LZ4).toString();
            primary.typed().changeSlot(SHARD, new SlotCommand(Operation.CREATE, "dr", Lsn.ZERO, 0, target, false));
            Random random = new Random(7);
            AtomicInteger committed = new AtomicInteger();
            try (QuorateClient client =
                    QuorateClient.create(ClientConfig.of(first.addresses(NODES).toArray(String[]::new))
                            .withTimeout(PATIENCE))) {
                ShardClient shard = client.shard(SHARD);
                Semaphore room = new Semaphore(OUTSTANDING);
                for (int entry = 0; entry < ENTRIES; entry++) {
                    room.acquire();
                    shard.append(LogCommand.append(Bytes.utf8("entry " + entry)).encode())
                            .whenComplete((outcome, failure) -> {
                                if (outcome instanceof Committed) {
                                    committed.incrementAndGet();
                                }
                                room.release();
                            });
                    if (entry % (ENTRIES / CRASHES) == ENTRIES / CRASHES / 2) {
                        NodeProcesses side = entry / (ENTRIES / CRASHES) % 2 == 0 ? first : second;
                        int node = 1 + random.nextInt(NODES);
                        side.kill(node);
                        side.restart(node);
                        side.awaitListening(node);
                    }
                }
                room.acquire(OUTSTANDING);
            }
            assertThat(committed.get()).isEqualTo(ENTRIES);
            await("both sides to have the same")
                    .atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(() -> {
                        Optional<String> there = state(standby);
                        return there.isPresent() && there.equals(state(primary));
                    });
        }
    }
}
