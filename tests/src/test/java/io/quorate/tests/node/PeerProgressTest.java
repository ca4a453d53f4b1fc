package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.Partition;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.WriteConcern;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who adds a peer sees how far it is while the leader brings it up to date, which may take hours. */
@Tag("integration")
class PeerProgressTest {
    private static final ShardId SHARD = new ShardId("s1");

    private static final Duration BRIEF = Duration.ofSeconds(8);
    private static final int APPLY_MILLIS = 20;
    /** What is applied while the last hundred are outstanding does not count. */
    private static final int ENTRIES = 100 + 12_000 / APPLY_MILLIS;

    private final AtomicLong applied = new AtomicLong();

    @TempDir
    Path directory;

    private static long lines(List<String> told) {
        return told.stream()
                .filter(line -> line.startsWith("n2 has applied nothing yet"))
                .count();
    }

    @Test
    void whileAPeerIsBroughtUpToDateItsProgressIsToldAlsoToWhoRepeatsTheCommand() throws IOException {
        List<String> told = new CopyOnWriteArrayList<>();
        List<String> toldAgain = new CopyOnWriteArrayList<>();
        try (Partition partition = new Partition();
                LocalCluster nodes = LocalCluster.embedded(directory, node -> new Ledger())) {
            nodes.start("n1");
            nodes.start("n2");
            try (ClusterAdmin admin =
                            new ClusterAdmin(nodes.addresses(), Optional.empty(), LocalCluster.TIMEOUT, told::add);
                    ClusterAdmin another = new ClusterAdmin(
                            nodes.addresses(), Optional.empty(), LocalCluster.TIMEOUT, toldAgain::add)) {
                admin.init(1);
                admin.typed().createShard(SHARD, Ledger.NAME, List.of(new NodeId("n1")), 1, Partition.engine());
                partition.isolate(nodes.node("n2").identity().peer().toString());
                CompletableFuture<Void> added =
                        CompletableFuture.runAsync(() -> admin.addPeer(SHARD, nodes.address("n2"), true));
                Awaitility.await("lines of progress")
                        .atMost(LocalCluster.TIMEOUT)
                        .until(() -> lines(told) >= 2);
                CompletableFuture<Void> repeated =
                        CompletableFuture.runAsync(() -> another.addPeer(SHARD, nodes.address("n2"), true));
                Awaitility.await("the same for the second")
                        .atMost(LocalCluster.TIMEOUT)
                        .until(() -> lines(toldAgain) >= 2);
                assertThat(added).isNotDone();
                assertThat(repeated).isNotDone();
                partition.heal();
                added.join();
                repeated.join();
                assertThat(admin.typed().leader(SHARD).peers()).hasSize(2);
            }
        }
    }

    @Test
    void aPeerObservesUntilItHasAppliedTheLogWhichMayTakeLongerThanTheCommandsPatience() throws IOException {
        try (LocalCluster nodes = LocalCluster.embedded(
                directory, node -> node.equals("n2") ? new Ledger(this::applySlowly) : new Ledger())) {
            nodes.start("n1");
            nodes.start("n2");
            try (ClusterAdmin admin = nodes.admin();
                    ClusterAdmin hasty = new ClusterAdmin(nodes.addresses(), Optional.empty(), BRIEF, line -> {})) {
                admin.init(1);
                admin.typed().createShard(SHARD, Ledger.NAME, List.of(new NodeId("n1")), 1, Partition.engine());
                ManagedShard leader = nodes.shard("n1", SHARD);
                for (int i = 0; i < ENTRIES; i++) {
                    leader.append(
                                    LogRecord.sessionless(EntryKind.USER, Bytes.utf8("e")),
                                    WriteConcern.MAJORITY,
                                    LocalCluster.TIMEOUT)
                            .join();
                }
                CompletableFuture<Void> added =
                        CompletableFuture.runAsync(() -> hasty.addPeer(SHARD, nodes.address("n2"), true));
                Awaitility.await("half of the log")
                        .atMost(LocalCluster.TIMEOUT)
                        .until(() -> applied.get() > ENTRIES / 2);
                assertThat(leader.status().peers())
                        .extracting(Peer::role)
                        .containsExactlyInAnyOrder(Role.VOTER, Role.OBSERVER);
                added.join();
                assertThat(leader.status().peers()).extracting(Peer::role).containsExactly(Role.VOTER, Role.VOTER);
            }
        }
    }

    private void applySlowly(LogEntry entry) {
        long lsn = entry.lsn().value();
        applied.set(lsn);
        new CompletableFuture<>()
                .completeOnTimeout(lsn, APPLY_MILLIS, TimeUnit.MILLISECONDS)
                .join();
    }
}
