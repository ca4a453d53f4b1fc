package io.quorate.tests.paxos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.statemachine.raft.NodeConfig;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.Partition;
import io.quorate.tests.cluster.PartitionedPaxos;
import io.quorate.tests.cluster.Replicas;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.MembershipException;
import io.quorate.wal.log.MembershipException.Fate;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.WriteConcern;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The guarantees of {@link StaleReadTest} and {@link MembershipOutcomeTest}, with the faults that put them at risk on Paxos. */
@Tag("integration")
class PaxosPartitionTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration SHORT = Duration.ofMillis(500);

    @TempDir
    Path directory;

    private InProcessCluster cluster(UnaryOperator<NodeConfig> tuning) {
        return new InProcessCluster(directory, List.of(Ledger::new), tuning).using(PartitionedPaxos.ENGINE);
    }

    /** The first node takes a minute to notice that it is cut off, so that no clock decides. */
    private static NodeConfig patientFirst(NodeConfig config) {
        return config.node().value().equals("n1")
                ? config.withRaft(config.raft().withElectionTimeout(PATIENCE, PATIENCE.multipliedBy(2)))
                : config;
    }

    private static Lsn write(ManagedShard leader, String value) {
        LogRecord record = LogRecord.sessionless(EntryKind.USER, Bytes.utf8(value));
        return ((Committed)
                        leader.append(record, WriteConcern.MAJORITY, PATIENCE).join())
                .lsn();
    }

    private static void assertFails(CompletableFuture<Void> change, Fate fate) {
        assertThatThrownBy(change::join)
                .cause()
                .isInstanceOfSatisfying(
                        MembershipException.class, e -> assertThat(e.fate()).isEqualTo(fate));
    }

    @Test
    void anIsolatedLeaderThatDoesNotKnowItsSuccessorAnswersNoLinearizableRead() {
        try (Partition partition = new Partition();
                InProcessCluster cluster = cluster(PaxosPartitionTest::patientFirst)) {
            ShardDescriptor shard = cluster.found(3, "s1", Ledger.NAME);
            Peer first = cluster.peer("n1");
            write(cluster.leader(shard), "first");
            cluster.leader(shard)
                    .membership()
                    .transferLeadership(first.id(), PATIENCE)
                    .join();
            ManagedShard old = cluster.shard("n1", shard);
            Lsn before = write(old, "old");

            partition.isolate(first.id().toString());
            ManagedShard next = await("another leader")
                    .atMost(PATIENCE)
                    .until(
                            () -> Stream.of("n2", "n3")
                                    .map(node -> cluster.shard(node, shard))
                                    .filter(replica -> replica.status().leads())
                                    .findFirst(),
                            Optional::isPresent)
                    .orElseThrow();
            Lsn newer = write(next, "new");

            assertThat(old.readBarrier(ReadConsistency.EVENTUAL, PATIENCE).join())
                    .isEqualTo(before);
            assertThatThrownBy(old.readBarrier(ReadConsistency.LINEARIZABLE, SHORT)::join)
                    .hasCauseInstanceOf(ReadUnavailableException.class);
            assertThat(old.status().leads()).as("the old leader does not know").isTrue();

            partition.heal();
            assertThat(Replicas.assertEqualState(cluster, shard)).isEqualTo(newer);
        }
    }

    @Test
    void aChangeIsIndeterminateOnceItsStopSignIsLoggedAndNotBefore() {
        try (Partition partition = new Partition();
                InProcessCluster cluster = cluster(UnaryOperator.identity())) {
            ShardDescriptor shard = cluster.found(3, "s1", Ledger.NAME);
            ManagedShard leader = cluster.leader(shard);
            write(leader, "first");
            Replicas.awaitSameLsn(cluster, shard);
            Peer fourth = cluster.define("n4");
            cluster.start("n4");
            cluster.open("n4", shard);

            partition.isolate(fourth.id().toString());
            assertFails(leader.membership().put(fourth, SHORT), Fate.PASSING);
            partition.heal();
            write(leader, "second");
            assertThat(leader.status().peers()).hasSize(3);

            long last = leader.status().committedIndex();
            shard.peers().forEach(voter -> partition.withholdBehind(voter.id().toString(), last));
            await("the newcomer has caught up, and no voter gets the stop sign")
                    .atMost(PATIENCE)
                    .untilAsserted(() -> assertFails(leader.membership().put(fourth, SHORT), Fate.INDETERMINATE));
            partition.heal();

            await("another try finds out")
                    .atMost(PATIENCE)
                    .ignoreExceptions()
                    .untilAsserted(() -> cluster.leader(shard)
                            .membership()
                            .put(fourth, PATIENCE)
                            .join());
            assertThat(cluster.leader(shard).status().peers()).hasSize(4).contains(fourth);
            Replicas.assertEqualState(cluster, shard);
        }
    }
}
