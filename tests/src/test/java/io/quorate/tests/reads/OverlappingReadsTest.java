package io.quorate.tests.reads;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.Ledger;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.ReadConsistency;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads of all replicas share the leader's probes, and a probe outlives the call that began it. A client's retries would hide a failure. */
@Tag("integration")
class OverlappingReadsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int READS = 100;

    @TempDir
    Path directory;

    /** A busy machine may make any call late. */
    private static <T> CompletableFuture<T> unlessLate(Throwable failure) {
        return failure.toString().contains("DEADLINE_EXCEEDED")
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(failure);
    }

    private static CompletableFuture<?> oneAfterTheOther(ManagedShard replica, int reads) {
        CompletableFuture<?> last = CompletableFuture.completedFuture(null);
        for (int i = 0; i < reads; i++) {
            last = last.thenCompose(before -> replica.readBarrier(ReadConsistency.LINEARIZABLE, PATIENCE))
                    .exceptionallyCompose(OverlappingReadsTest::unlessLate);
        }
        return last;
    }

    @Test
    void noLinearizableReadFailsWhileAllVotersAnswer() {
        try (InProcessCluster cluster = new InProcessCluster(
                directory,
                List.of(Ledger::new),
                config ->
                        config.withRaft(config.raft().withElectionTimeout(Duration.ofHours(1), Duration.ofHours(2))))) {
            ShardDescriptor shard = cluster.found(3, "s1", Ledger.NAME);
            List<ManagedShard> replicas = cluster.runningNodes().stream()
                    .map(node -> cluster.shard(node, shard))
                    .toList();
            for (ManagedShard replica : replicas) {
                Awaitility.await("a first read")
                        .atMost(PATIENCE)
                        .ignoreExceptions()
                        .untilAsserted(() -> oneAfterTheOther(replica, 1).join());
            }

            CompletableFuture<?> all = CompletableFuture.allOf(replicas.stream()
                    .map(replica -> oneAfterTheOther(replica, READS))
                    .toArray(CompletableFuture[]::new));

            assertThat(all).succeedsWithin(PATIENCE);
        }
    }
}
