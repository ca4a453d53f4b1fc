package io.quorate.tests.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.Load;
import io.quorate.tests.cluster.Replicas;
import io.quorate.tests.cluster.SuiteEngine;
import io.quorate.tests.shipping.SlotTest;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.WriteConcern;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
public class SnapshotInstallTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    @Test
    void farBehindAndNewPeersInstallASnapshotWhileTrafficGoesOn() {
        try (InProcessCluster cluster = new InProcessCluster(directory, List.of(Ledger::new), SlotTest::forgetful)) {
            ShardDescriptor shard = cluster.found(3, "s1", Ledger.NAME);
            String behind = cluster.follower(shard);
            try (QuorateClient client = cluster.client(UnaryOperator.identity());
                    Load load = Load.paced(client.shard(shard.shard()), 4, 4000)) {
                load.awaitMore(50);
                cluster.stop(behind);
                // at most this far can the stopped peer's log reach
                long lastOfBehind = cluster.leader(shard).status().committedIndex() + 100;
                String leader = awaitPurged(cluster, shard, lastOfBehind);
                cluster.start(behind);
                awaitCaughtUp(cluster, behind, shard);
                assertThat(Replicas.firstLoggedIndex(cluster, behind, shard))
                        .as("first index in the log of the peer that was behind")
                        .isGreaterThan(lastOfBehind);

                Peer fresh = cluster.define("n4");
                AtomicInteger refused = new AtomicInteger();
                cluster.intercept("n4", refusingInvitations(refused));
                cluster.start("n4");
                cluster.open("n4", shard);
                awaitPurged(cluster, shard, lastOfBehind);
                cluster.leader(shard).membership().put(fresh, PATIENCE).join();
                awaitCaughtUp(cluster, "n4", shard);
                assertThat(refused.get() > 0).as("Ratis has pushed it").isEqualTo(SuiteEngine.isRaft());
                assertThat(Replicas.firstLoggedIndex(cluster, "n4", shard))
                        .as("first index in the log of the new peer")
                        .isGreaterThan(lastOfBehind);
                load.awaitMore(50);
                load.stop();
                assertThat(load.unacknowledged()).isEmpty();
                Replicas.assertEqualState(cluster, shard);
                for (String node : cluster.runningNodes()) {
                    Replicas.assertExactlyOnce(cluster.shard(node, shard), load.acknowledged());
                }
                assertThat(Replicas.problems(cluster, shard)).isEmpty();
                assertThat(leader).isNotEqualTo(behind);
            }
            // what was installed is what a restart opens
            cluster.stop("n4");
            cluster.start("n4");
            cluster.stop(behind);
            cluster.start(behind);
            Replicas.assertEqualState(cluster, shard);
        }
    }

    /** Nobody writes while the checkpoint is made: a shard with few writes must not keep its log for ever. */
    @Test
    void theLogOfAQuietShardGoesBehindACheckpoint() {
        try (InProcessCluster cluster = new InProcessCluster(
                directory,
                List.of(Ledger::new),
                config -> SlotTest.forgetful(config).withCheckpoints(Duration.ofDays(1), 1L << 40))) {
            ShardDescriptor shard = cluster.found(1, "s1", Ledger.NAME);
            ManagedShard alone = cluster.leader(shard);
            long before = Replicas.firstLoggedIndex(cluster, "n1", shard);
            Bytes payload = Bytes.wrap(new byte[12_000]);
            for (int i = 0; i < 1200; i++) { // more than the entries that are kept behind a checkpoint
                LogRecord record = LogRecord.sessionless(EntryKind.USER, payload);
                assertThat(alone.append(record, WriteConcern.MAJORITY, PATIENCE).join())
                        .isInstanceOf(Committed.class);
            }
            alone.checkpoint(PATIENCE).join();
            Awaitility.await("purged")
                    .atMost(PATIENCE)
                    .until(() -> Replicas.firstLoggedIndex(cluster, "n1", shard) > before + 100);
        }
    }

    /** Answers the calls of the Raft engine as release 0.5 answers an invitation to fetch a checkpoint. */
    private static ServerInterceptor refusingInvitations(AtomicInteger refused) {
        Metadata.Key<String> engine = Metadata.Key.of("quorate-engine", Metadata.ASCII_STRING_MARSHALLER);
        return new ServerInterceptor() {
            @Override
            public <Q, A> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                if (!"raft".equals(headers.get(engine))) {
                    return next.startCall(call, headers);
                }
                refused.incrementAndGet();
                call.close(Status.ABORTED, new Metadata());
                return new ServerCall.Listener<>() {};
            }
        };
    }

    private static String awaitPurged(InProcessCluster cluster, ShardDescriptor shard, long index) {
        String leader = cluster.awaitLeader(shard);
        Awaitility.await("the log of the leader up to " + index + " purged")
                .atMost(PATIENCE)
                .until(() -> Replicas.firstLoggedIndex(cluster, leader, shard) > index);
        return leader;
    }

    private static void awaitCaughtUp(InProcessCluster cluster, String node, ShardDescriptor shard) {
        long goal = cluster.leader(shard).status().applied().value();
        Awaitility.await(node + " at lsn " + goal)
                .atMost(PATIENCE)
                .until(() -> cluster.shard(node, shard).status().applied().value() >= goal);
    }
}
