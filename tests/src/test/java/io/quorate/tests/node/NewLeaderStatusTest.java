package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.tests.cluster.Ledger;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.WriteConcern;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Operations decide on what a leader reports, such as its last LSN and whether it is a standby, so that must not be outdated. */
@Tag("integration")
class NewLeaderStatusTest {
    private static final ShardId SHARD = new ShardId("orders");
    private static final List<String> NODES = List.of("n1", "n2", "n3");

    @TempDir
    Path directory;

    /** The nodes whose application does not return from apply. */
    private final Set<String> held = ConcurrentHashMap.newKeySet();

    @ParameterizedTest
    @ValueSource(strings = {"raft", "paxos"})
    void aLeaderIsAwaitedUntilItHasAppliedItsPredecessorsEntries(String engine) throws IOException {
        try (LocalCluster nodes = LocalCluster.daemons(directory, node -> new Ledger(entry -> holdIn(node)))) {
            nodes.startAll(NODES);
            try (ClusterAdmin admin = nodes.admin()) {
                admin.init(3);
                admin.typed().createShard(SHARD, Ledger.NAME, List.of(), 3, Consensus.of(engine));
                long lsn = electALeaderThatCannotApply(nodes, admin);
                ClusterCalls calls = NodeModules.calls(admin);

                ReplicaStatus elected = calls.awaitLeaderOrMaster(SHARD, calls.deadline());
                assertThat(elected.appliedLsn()).isLessThan(lsn);
                assertThat(elected.catchingUp()).isTrue();
                if (elected.problem().isEmpty()) { // After a while, the node reports that apply hangs.
                    assertThatThrownBy(() -> ClusterCalls.ready(elected)).hasMessageContaining("still applying");
                }

                held.clear();
                await().atMost(LocalCluster.TIMEOUT)
                        .until(() -> calls.awaitLeaderOrMaster(SHARD, calls.deadline())
                                .problem()
                                .isEmpty());
                assertThat(admin.typed().leader(SHARD).appliedLsn()).isGreaterThanOrEqualTo(lsn);
            } finally {
                held.clear();
            }
        }
    }

    /** Returns the LSN of the entry that it cannot apply. */
    private long electALeaderThatCannotApply(LocalCluster nodes, ClusterAdmin admin) throws IOException {
        String first = admin.typed().leader(SHARD).node().value();
        NODES.stream().filter(node -> !node.equals(first)).forEach(held::add);
        Committed outcome = (Committed) nodes.shard(first, SHARD)
                .append(
                        LogRecord.sessionless(EntryKind.USER, Bytes.utf8("e")),
                        WriteConcern.MAJORITY,
                        LocalCluster.TIMEOUT)
                .join();
        nodes.stop(first);
        return outcome.lsn().value();
    }

    private void holdIn(String node) {
        await().atMost(LocalCluster.TIMEOUT.multipliedBy(2)).until(() -> !held.contains(node));
    }
}
