package io.quorate.tests.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.client.QuorateClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The wall clocks of real processes jump, under load and over failovers. A live writer sees nothing of it but the failovers: every append
 * ends as committed, in the session that it began in, and lies on every voter once.
 */
@Tag("chaos")
class ClockTest {
    private static final Duration PATIENCE = Duration.ofSeconds(120);
    private static final int OUTSTANDING = 8;
    private static final int STEP = 200;
    private static final List<Duration> JUMPS =
            List.of(Duration.ofHours(-1), Duration.ofDays(1), Duration.ofDays(-1), Duration.ZERO);

    @TempDir
    Path work;

    @Test
    void aLiveWriterSeesNothingOfClocksThatJumpUnderItsLeaders() throws Exception {
        WallClocks clocks = WallClocks.in(work);
        try (ChaosCluster cluster = ChaosCluster.start(work.resolve("nodes"), clocks::withClock);
                QuorateClient client = cluster.client(PATIENCE);
                LogClient load =
                        new LogClient(client.shard(ChaosCluster.LOG), "entry", PATIENCE, 1_000, OUTSTANDING, 100)) {
            load.start();
            awaitMore(load);
            for (Duration jump : JUMPS) {
                int leader = leader(cluster);
                clocks.set(leader, jump);
                awaitMore(load);
                cluster.nodes().kill(leader);
                awaitMore(load);
                cluster.nodes().restart(leader);
                cluster.nodes().awaitListening(leader);
            }
            load.stop();
            cluster.awaitEqualReplicas(ChaosCluster.LOG);
            assertThat(load.answers().rejected()).isEmpty();
            assertThat(load.answers().indeterminate()).isEmpty();
            LogAudit.assertSound(cluster, load.answers());
        }
    }

    private static int leader(ChaosCluster cluster) {
        return Awaitility.await("one leader")
                .atMost(PATIENCE)
                .until(() -> cluster.claimingToLead(ChaosCluster.LOG), leading -> leading.size() == 1)
                .get(0);
    }

    private static void awaitMore(LogClient load) {
        int goal = load.answers().acknowledged().size() + STEP;
        Awaitility.await("acknowledged entries")
                .atMost(PATIENCE)
                .until(() -> load.answers().acknowledged().size() >= goal);
    }
}
