package io.quorate.tests.resources;

import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.Counting;
import com.codahale.metrics.MetricRegistry;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.Load;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.WriteConcern;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class ShardMetricsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    @Test
    void aReplicaMeasuresBatchesApplyAnswersRefusalsProbesCheckpointsAndSessions() {
        try (InProcessCluster cluster =
                new InProcessCluster(directory, List.of(Ledger::new), UnaryOperator.identity())) {
            ShardDescriptor shard = cluster.found(3, "s1", Ledger.NAME);
            int acknowledged;
            try (QuorateClient client = cluster.client(UnaryOperator.identity());
                    Load load = Load.start(client.shard(shard.shard()), 8, 10)) {
                load.awaitMore(200);
                load.stop();
                acknowledged = load.acknowledgedSoFar();
                MetricRegistry leader = cluster.leader(shard).metrics();
                assertThat(gauge(leader, "quorate.sessions;shard=s1")).isPositive();
                assertThat(gauge(leader, "quorate.batcher.queued.records;shard=s1"))
                        .isZero();
                assertThat(gauge(leader, "quorate.batcher.queued.bytes;shard=s1"))
                        .isZero();
            }
            ManagedShard replica = cluster.leader(shard);
            MetricRegistry leader = replica.metrics();
            // what is measured is counted behind its answer
            Awaitility.await()
                    .atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(count(leader, "batch.records"))
                            .isBetween(1L, acknowledged + 10L)
                            .isEqualTo(count(leader, "batch.bytes"))
                            .isEqualTo(count(leader, "batch.answer")));
            assertThat(count(leader, "apply"))
                    .as("batches of the store, each of one Raft entry or more")
                    .isBetween(1L, replica.status().committedIndex());

            replica.readBarrier(ReadConsistency.LINEARIZABLE, PATIENCE).join();
            Awaitility.await().atMost(PATIENCE).until(() -> count(leader, "read.probe") > 0);
            replica.checkpoint(PATIENCE).join();
            Awaitility.await().atMost(PATIENCE).until(() -> count(leader, "checkpoint") == 1);

            ManagedShard follower = cluster.shard(cluster.follower(shard), shard);
            LogRecord stray = LogRecord.sessionless(EntryKind.USER, Bytes.utf8("stray"));
            follower.append(stray, WriteConcern.MAJORITY, PATIENCE).join();
            assertThat(count(follower.metrics(), "rejects;reason=not_leader")).isOne();
        }
    }

    private static long count(MetricRegistry registry, String name) {
        return ((Counting) registry.getMetrics().get("quorate." + name + ";shard=s1")).getCount();
    }

    private static long gauge(MetricRegistry registry, String name) {
        return ((Number) registry.getGauges().get(name).getValue()).longValue();
    }
}
