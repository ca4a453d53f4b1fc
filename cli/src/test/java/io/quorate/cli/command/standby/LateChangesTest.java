package io.quorate.cli.command.standby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.failover.operations.handover.ShardSplit;
import io.quorate.failover.operations.handover.StandbySwitchover;
import io.quorate.statemachine.cluster.protocol.HandOverOps;
import io.quorate.statemachine.cluster.protocol.HandOverPlan;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.ship.ArchiveRestore.Until;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.ShardRestore;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardId;
import io.quorate.wal.archive.Archive;
import io.quorate.wal.archive.ArchivePiece;
import io.quorate.wal.archive.DirectoryArchiveStore;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShippedEntries;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The calls of a dead runner that reach a real node after their split or switchover was aborted. */
@Tag("integration")
class LateChangesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(40);
    private static final ShardId ORDERS = new ShardId("orders");

    @TempDir
    private Path directory;

    private LocalCluster nodes;
    private String node;

    @Test
    void aLateChangeIsRefusedOrReported() throws IOException {
        try (LocalCluster cluster = LocalCluster.daemons(directory);
                ClusterAdmin admin = ClusterAdmin.of(cluster.address(1))) {
            nodes = cluster.init(1);
            node = nodes.address(1);
            nodes.apply("{shards: {orders: {voters: 1}}, routes: {r: {hash: [orders]}}}");
            nodes.run("kv put r first 1");

            checkAbortedSplit(admin);
            checkAbortedSwitchover(admin);
            checkShardWithoutTickets(admin);
        }
    }

    private void checkAbortedSplit(ClusterAdmin admin) throws IOException {
        ClusterCalls calls = NodeModules.calls(admin);
        HandOverOps.Demotion demotion = demotionOfOrders(calls);
        killBeforeDemotion(progress -> new ShardSplit(admin, ORDERS, progress)
                .run(new ShardSplit.Request(List.of(), Optional.empty(), Optional.empty(), TIMEOUT)));
        HandOverPlan plan =
                calls.onMetadata(HandOverOps.PLAN, new LogOps.Of(ORDERS)).plan().orElseThrow();
        nodes.run("shards split orders --abort");
        nodes.stop(1);
        nodes.start(1);
        nodes.awaitHealthy();

        assertChanged(() -> calls.onLeader(HandOverOps.DEMOTE, demotion));
        ShardOps.Create half = ShardOps.Create.of(new ShardId("orders-a"), "kv", true, List.of(), 1, Consensus.RAFT);
        assertChanged(() -> calls.onMetadata(ShardOps.CREATE, half.asHalfOf(plan)));
        nodes.run("kv put orders second 2");
    }

    private void checkAbortedSwitchover(ClusterAdmin admin) {
        nodes.run("standby create spare --replicas 1");
        nodes.run("standby attach orders " + node + " --as spare");
        ClusterCalls calls = NodeModules.calls(admin);
        HandOverOps.Demotion demotion = demotionOfOrders(calls);
        killBeforeDemotion(progress -> new StandbySwitchover(admin, admin, ORDERS, progress)
                .run(new StandbySwitchover.Request("standby", List.of(), true, TIMEOUT)));
        nodes.run("standby switchover orders " + node + " --abort");

        assertChanged(() -> calls.onLeader(HandOverOps.DEMOTE, demotion));
        nodes.run("kv put orders third 3");
    }

    private void checkShardWithoutTickets(ClusterAdmin admin) throws IOException {
        createAtLevelNine(admin, new ShardId("old"));
        nodes.awaitHealthy();

        nodes.run("standby demote old --yes");

        CommandRun status = CommandRun.of("status", "--server", node);
        assertThat(status.out()).contains("shard old: it was demoted", "quorate standby promote");
        assertThat(status.status()).isEqualTo(ExitCode.PARTLY.status());
        nodes.run("standby promote old --yes");
        nodes.awaitHealthy();
    }

    /** A restore would raise the level, and a promotion does not. */
    private void createAtLevelNine(ClusterAdmin admin, ShardId shard) throws IOException {
        Path place = directory.resolve("archive");
        LogHistory history = LogHistory.of(new UUID(1, 2));
        Lsn only = new Lsn(1);
        LogRecord level =
                LogRecord.sessionless(EntryKind.VERSIONS, new LogVersions(VersionSupport.EMBEDDING, 1).encode());
        ShippedEntries entries = new ShippedEntries(history, 0, List.of(new LogEntry(only, 1, 1, level)));
        Archive archive = Archive.open(new DirectoryArchiveStore(place), shard, "kv");
        Archive.PieceWriter piece = archive.begin(ArchivePiece.Kind.LOG, "from-1");
        piece.put(LogRecord.sessionless(EntryKind.SHIPPED, entries.encode(Compression.LZ4))
                .encoded());
        piece.finish(new Archive.Content(only, only, 1, 1, history));
        ShardRestore restore =
                new ShardRestore(admin, archive, place.toString(), new Until(only, Long.MAX_VALUE), (lsn, bytes) -> {});
        restore.load(restore.reserve(shard, List.of(), 1, Consensus.RAFT));
        await().atMost(TIMEOUT).ignoreExceptions().until(() -> admin.typed().promoteStandby(shard) != null);
        nodes.run("restore " + shard + " --abort");
    }

    private static void killBeforeDemotion(Consumer<Consumer<String>> command) {
        IllegalStateException killed = new IllegalStateException("killed");
        assertThatThrownBy(() -> command.accept(line -> {
                    if (line.startsWith("stopping")) {
                        throw killed;
                    }
                }))
                .isSameAs(killed);
    }

    private static HandOverOps.Demotion demotionOfOrders(ClusterCalls calls) {
        Bytes ticket = calls.onLeader(HandOverOps.STATE, new LogOps.Of(ORDERS))
                .ticket()
                .orElseThrow();
        return new HandOverOps.Demotion(ORDERS, ticket, false);
    }

    private static void assertChanged(Runnable call) {
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(
                        AdminException.class, e -> assertThat(e.error()).isEqualTo("CHANGED"));
    }
}
