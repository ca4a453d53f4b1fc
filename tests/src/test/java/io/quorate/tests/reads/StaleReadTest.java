package io.quorate.tests.reads;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.raft.NodeConfig;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.tests.cluster.BareRatis;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.LeaderEpoch;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.Partition;
import io.quorate.tests.cluster.PeerGate;
import io.quorate.tests.cluster.ProbeGate;
import io.quorate.tests.cluster.RaftOnly;
import io.quorate.tests.cluster.Replicas;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.WriteConcern;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * An isolated leader that does not know it yet, while another leads and has committed a newer value. Ratis' own LINEARIZABLE reads
 * answer there with the old value; ours must refuse. The leaders wait a minute for their followers, so that no clock decides.
 */
class StaleReadTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    @Tag("integration")
    @Test
    @RaftOnly("runs Ratis alone")
    void ratisOwnLinearizableReadIsStaleOnAnIsolatedLeader() throws IOException {
        try (Partition partition = new Partition();
                BareRatis ratis = new BareRatis(directory)) {
            Awaitility.await("the first leads").atMost(PATIENCE).until(() -> ratis.leads(0));
            assertThat(ratis.write(0, "old")).isTrue();
            assertThat(ratis.read(0)).isEqualTo("old");
            partition.isolate(BareRatis.id(0));
            int next = Awaitility.await("another leads")
                    .atMost(PATIENCE)
                    .until(() -> ratis.leads(1) ? 1 : ratis.leads(2) ? 2 : 0, server -> server > 0);
            assertThat(ratis.write(next, "new"))
                    .as("committed by the new leader")
                    .isTrue();
            assertThat(ratis.leads(0)).as("the old one does not know").isTrue();
            assertThat(ratis.read(0))
                    .as("the hole: once this fails, Ratis has closed it")
                    .isEqualTo("old");
        }
    }

    /** The first node, leading, waits a minute for its followers before it gives up. */
    private static NodeConfig patientFirst(NodeConfig config) {
        boolean first = config.node().value().equals("n1");
        return config.withRaft(
                config.raft().withElectionTimeout(Duration.ofSeconds(1), Duration.ofSeconds(first ? 60 : 2)));
    }

    private static Lsn write(ManagedShard shard, String value) {
        LogRecord record = LogRecord.sessionless(EntryKind.USER, Bytes.utf8(value));
        return ((Committed) new LeaderEpoch(shard).join(shard.append(record, WriteConcern.MAJORITY, PATIENCE))).lsn();
    }

    private static Lsn read(InProcessCluster cluster, ShardDescriptor shard, ManagedShard replica) {
        return cluster.onLeader(shard, leader -> replica.readBarrier(ReadConsistency.LINEARIZABLE, PATIENCE));
    }

    /** Makes n1 the leader, writes there, and cuts it off until another node leads, too. Returns the LSN of the write. */
    private static Lsn isolateTheLeader(InProcessCluster cluster, ShardDescriptor shard, Partition partition) {
        partition.heal();
        PeerId first = cluster.peer("n1").id();
        cluster.onLeader(shard, leader -> leader.membership().transferLeadership(first, PATIENCE));
        ManagedShard old = cluster.shard("n1", shard);
        LeaderEpoch epoch = new LeaderEpoch(old);
        Lsn before = write(old, "old");
        assertThat(epoch.join(old.readBarrier(ReadConsistency.LINEARIZABLE, PATIENCE)))
                .isEqualTo(before);

        partition.isolate(first.toString());
        successor(cluster, shard);
        epoch.whileLeading(() -> assertThat(old.status().leads())
                .as("the old leader does not know")
                .isTrue());
        return before;
    }

    /** Waits until n2 or n3 leads. */
    private static ManagedShard successor(InProcessCluster cluster, ShardDescriptor shard) {
        String node = Awaitility.await("another leads")
                .atMost(PATIENCE)
                .until(() -> cluster.awaitLeader(shard), leader -> !leader.equals("n1"));
        return cluster.shard(node, shard);
    }

    private static ReadUnavailableException refusedRead(ManagedShard replica) {
        return refusedRead(replica, PATIENCE);
    }

    private static ReadUnavailableException refusedRead(ManagedShard replica, Duration timeout) {
        Throwable failure = replica.readBarrier(ReadConsistency.LINEARIZABLE, timeout)
                .handle((lsn, why) -> why instanceof CompletionException wrapped ? wrapped.getCause() : why)
                .join();
        assertThat(failure).isInstanceOf(ReadUnavailableException.class);
        return (ReadUnavailableException) failure;
    }

    @Test
    @RaftOnly("gates Raft's probes; PaxosPartitionTest has this guarantee")
    void ourReadIsRefusedOnAnIsolatedLeaderAndNeverStale() {
        PeerGate gate = new PeerGate();
        try (Partition partition = new Partition();
                InProcessCluster cluster =
                        new InProcessCluster(directory, List.of(Ledger::new), StaleReadTest::patientFirst)) {
            cluster.intercept("n2", gate);
            cluster.intercept("n3", gate);
            ShardDescriptor shard = cluster.found(3, "s1", Ledger.NAME);
            LeaderEpoch.repeat(() -> write(cluster.leader(shard), "first"));
            ManagedShard old = cluster.shard("n1", shard);
            Lsn before = LeaderEpoch.repeatAndGet(() -> isolateTheLeader(cluster, shard, partition));
            Lsn newer = LeaderEpoch.repeatAndGet(() -> write(successor(cluster, shard), "new"));
            assertThat(old.status().leads()).as("the old leader does not know").isTrue();
            assertThat(old.readBarrier(ReadConsistency.EVENTUAL, PATIENCE).join())
                    .isEqualTo(before);
            gate.close(true);
            assertThat(refusedRead(old).reason()).as("nobody answers it").isEqualTo(RejectReason.UNAVAILABLE);
            gate.close(false);
            gate.silence(true);
            assertThat(refusedRead(old, Duration.ofMillis(200)).reason())
                    .as("a read waits no longer than it was given, though the others may still answer")
                    .isEqualTo(RejectReason.DEADLINE);
            gate.silence(false);
            assertThat(refusedRead(old).reason())
                    .as("the others are in a later term")
                    .isEqualTo(RejectReason.NOT_LEADER);
            assertThat(old.status().leads()).as("it still does not know").isTrue();
            assertThat(read(cluster, shard, successor(cluster, shard))).isEqualTo(newer);

            partition.heal();
            Awaitility.await("the old leader follows")
                    .atMost(PATIENCE)
                    .until(() -> old.status().applied().equals(newer));
            assertThat(read(cluster, shard, old)).isEqualTo(newer);
            Replicas.assertEqualState(cluster, shard);
        }
    }

    /** The old leader's read gets a reply in its own term that was given before the election, and then one in the new term. */
    @Tag("integration")
    @Test
    @RaftOnly("delays replies on Raft's streams")
    void aReplyThatIsTooOldOrOfAnotherTermConfirmsNoRead() {
        ProbeGate gate = new ProbeGate();
        try (Partition partition = new Partition();
                InProcessCluster cluster =
                        new InProcessCluster(directory, List.of(Ledger::new), StaleReadTest::patientFirst)) {
            cluster.intercept("n2", gate);
            cluster.intercept("n3", gate);
            ShardDescriptor shard = cluster.found(3, "s1", Ledger.NAME);
            ManagedShard old = cluster.shard("n1", shard);
            LeaderEpoch.repeat(() -> {
                partition.heal();
                gate.set(ProbeGate.Mode.PASS, true);
                PeerId first = cluster.peer("n1").id();
                cluster.onLeader(shard, leader -> leader.membership().transferLeadership(first, PATIENCE));
                LeaderEpoch epoch = new LeaderEpoch(old);
                write(old, "old");
                Replicas.awaitSameLsn(cluster, shard); // An entry that met the partition would end its stream.
                gate.set(ProbeGate.Mode.DELAY_REPLY, true);
                int delayed = gate.delayed();
                Awaitility.await("both followers hold a reply back")
                        .atMost(PATIENCE)
                        .pollInSameThread()
                        .until(() -> epoch.join(old.readBarrier(ReadConsistency.LINEARIZABLE, PATIENCE)) != null
                                && gate.delayed() >= delayed + 2);
                partition.isolate(first.toString());
                successor(cluster, shard);
                epoch.whileLeading(() -> assertThat(old.status().leads()).isTrue());
            });
            LeaderEpoch.repeat(() -> write(successor(cluster, shard), "new"));

            gate.set(ProbeGate.Mode.PASS, false);
            int released = gate.released();
            assertThat(old.readBarrier(ReadConsistency.LINEARIZABLE, PATIENCE))
                    .as("a stale read")
                    .failsWithin(PATIENCE)
                    .withThrowableThat()
                    .withMessageContaining("is in term");
            assertThat(gate.released()).as("the old reply came first").isGreaterThan(released);
        }
    }
}
