package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.tests.cluster.Ledger;
import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.slot.SlotCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An administrative call succeeds on a cluster that already is as asked, also after nodes have stopped or left. */
@Tag("integration")
class RepeatedCallsTest {
    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N3 = new NodeId("n3");
    private static final NodeId N4 = new NodeId("n4");
    private static final List<Consensus> ENGINES = List.of(Consensus.RAFT, Consensus.of("paxos"), Consensus.GOSSIP);

    @TempDir
    Path directory;

    private final List<String> printed = new CopyOnWriteArrayList<>();

    @Test
    void everyChangeCanBeRepeated() throws IOException {
        try (LocalCluster nodes = LocalCluster.embedded(directory, node -> new Ledger());
                ClusterAdmin admin = new ClusterAdmin(
                        List.of(nodes.start("n1").address(), nodes.start("n2").address()),
                        Optional.empty(),
                        LocalCluster.TIMEOUT,
                        printed::add)) {
            NodeModules.calls(admin).followProgress();
            admin.init(1);
            admin.addNode(nodes.start("n3").address());
            String fourth = nodes.start("n4").address();
            for (int round = 0; round < 2; round++) {
                for (Consensus engine : ENGINES) {
                    ShardId shard = create(admin, engine);
                    assertThat(admin.replacePeer(shard, N3, fourth).roles())
                            .hasSize(3)
                            .containsKey(N4);
                    admin.addPeer(shard, fourth, true);
                    admin.removePeer(shard, N3);
                    assertThat(admin.typed().checkpoint(shard).values())
                            .allMatch(answer -> answer.reply().isPresent());
                }
                admin.typed().removeNode(N3);
            }
            assertThat(printed).noneMatch(line -> line.contains("closed on this node"));

            nodes.stop("n4");
            assertThat(admin.addNode(fourth).id().node()).isEqualTo(N4);
            create(admin, Consensus.GOSSIP);
            ShardId raft = create(admin, Consensus.RAFT);
            ShardId paxos = create(admin, Consensus.of("paxos"));
            repeatWithoutTheFourthNode(admin, raft);
            repeatWithoutTheFourthNode(admin, paxos);
            // Each of these three calls first waits for the stopped node, so they run side by side.
            Executor ownThread = task -> new Thread(task).start();
            CompletableFuture<?> repeated = CompletableFuture.allOf(
                    CompletableFuture.runAsync(() -> admin.addPeer(raft, fourth, true), ownThread),
                    CompletableFuture.runAsync(
                            () -> assertThat(
                                            admin.replacePeer(paxos, N3, fourth).roles())
                                    .containsKey(N4),
                            ownThread));

            assertThatThrownBy(() -> admin.addPeer(ShardId.METADATA, fourth, true))
                    .hasMessageContaining("does not answer");
            repeated.join();
            assertThatThrownBy(() -> admin.removePeer(raft, new NodeId("typo")))
                    .hasMessageContaining("has no node typo");
        }
    }

    private static ShardId create(ClusterAdmin admin, Consensus engine) {
        ShardId shard = new ShardId(engine.engine());
        admin.typed().createShard(shard, "kv", List.of(N1, new NodeId("n2"), N3), 3, engine);
        return shard;
    }

    private static void repeatWithoutTheFourthNode(ClusterAdmin admin, ShardId shard) {
        admin.promotePeer(shard, N4);
        assertThat(admin.typed().upgradeShard(shard, OptionalInt.empty(), false).raised())
                .isFalse();
        long lsn = admin.typed()
                .changeSlot(shard, SlotCommand.of(SlotCommand.Operation.CREATE, "first"))
                .lsn()
                .value();
        SlotCommand second = new SlotCommand(SlotCommand.Operation.CREATE, "second", new Lsn(lsn + 1), 0);
        List<Runnable> calls = List.of(
                () -> admin.typed().changeSlot(shard, second),
                () -> admin.typed().placeNode(N4, "east"),
                () -> admin.typed().demoteShard(shard),
                () -> admin.typed().promoteStandby(shard));
        for (Runnable call : calls) {
            call.run();
            Optional<Bytes> history = admin.typed().leader(shard).history();
            call.run();
            assertThat(admin.typed().leader(shard).history()).isPresent().isEqualTo(history);
        }
    }
}
