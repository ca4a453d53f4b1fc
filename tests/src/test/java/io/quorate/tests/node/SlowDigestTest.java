package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.host.ShardVerification;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.tests.cluster.CountingBuild;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class SlowDigestTest {
    @TempDir
    Path directory;

    @Test
    void theStatusNamesAShardWhoseDigestHeldItsWrites() throws IOException {
        CountingBuild build = new CountingBuild(1, true, false);
        build.duringRead = () -> await().pollDelay(Duration.ofMillis(1100)).until(() -> true, done -> done);
        ShardId shard = new ShardId("slow");
        try (LocalCluster nodes = LocalCluster.embedded(directory, name -> build)) {
            nodes.start("n1");
            try (ClusterAdmin admin = nodes.admin()) {
                admin.init(1);
                admin.typed().createShard(shard, CountingBuild.NAME, LossScenario.ids("n1"), 1);
                assertThat(admin.typed().status().get(0).findings()).isEmpty();
                assertThat(admin.verify(shard).result()).isEqualTo(ShardVerification.Result.EQUAL);
                assertThat(admin.typed().status().get(0).findings().toString())
                        .contains("comparison_suspended", "slow on n1");
            }
        }
    }
}
