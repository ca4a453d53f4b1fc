package io.quorate.tests.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.process.ProcessCluster;
import io.quorate.failover.FailoverAdmin;
import io.quorate.failover.plan.FailoverDecision.Outcome;
import io.quorate.failover.plan.FailoverStatus;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.NodeId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * The shards are idle, and their election timeouts outlast a garbage collection. So nothing but the planner, which runs on the hung node
 * itself, has a reason to move their leaders.
 */
@Tag("chaos")
class HungPlannerDiskTest {
    private static final NodeId N1 = new NodeId("n1");
    private static final List<ShardId> SHARDS = List.of(ShardId.METADATA, ChaosCluster.KV, ChaosCluster.LOG);

    @Test
    void aMetadataLeaderWhoseDiskHangsGivesAwayAllItsShards(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
            throws Exception {
        String library = PreloadedLibrary.compile("hungfsync", directory).toString();
        try (ChaosCluster cluster = ChaosCluster.start(
                ProcessCluster.open(directory.resolve("nodes"), true),
                Role.VOTER,
                "preset: many-shards\n",
                spec -> spec.withEnv(Map.of(
                        "LD_PRELOAD",
                        library,
                        "HUNG_FSYNC_FILE",
                        directory.resolve(spec.name() + ".hung").toString())))) {
            FailoverAdmin failover = FailoverAdmin.of(cluster.admin());
            failover.update(policy -> policy.withEnabled(true).withBalanceLeaders(false));
            eventually().until(() -> {
                SHARDS.forEach(shard -> cluster.admin().typed().transferLeadership(shard, N1));
                FailoverStatus status = failover.status();
                return status.planner().equals(N1) && status.plan().holds().isEmpty();
            });

            Path marker = Files.createFile(directory.resolve("n1.hung"));
            long start = System.nanoTime();
            for (ShardId shard : SHARDS) {
                eventually().until(() -> cluster.claimingToLead(shard).stream().anyMatch(node -> node != 1));
            }
            System.out.printf(
                    "failover: hung disk until others lead: %d ms%n",
                    TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start));

            eventually()
                    .untilAsserted(() -> assertThat(failover.history(100)).anySatisfy(decision -> {
                        assertThat(decision.planner()).isEqualTo(N1);
                        assertThat(decision.outcome()).isEqualTo(Outcome.DONE);
                        assertThat(decision.action().subject()).isEqualTo("shard meta");
                        assertThat(decision.action().reason()).contains("an fsync does not return");
                    }));
            Files.delete(marker);
            cluster.awaitEqualReplicas(ChaosCluster.KV);
        }
    }

    private static ConditionFactory eventually() {
        return Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(250))
                .ignoreException(AdminException.class);
    }
}
