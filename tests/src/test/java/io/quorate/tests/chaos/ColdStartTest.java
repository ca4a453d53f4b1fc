package io.quorate.tests.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Servers that have just started are slow, and are met with a crowd: with the client's own settings nothing times out, nothing is
 * rejected, and every entry is there once.
 */
@Tag("integration")
class ColdStartTest {
    private static final int AT_ONCE = 2_048;
    private static final Duration PATIENCE = Duration.ofSeconds(120);

    @TempDir
    Path directory;

    @Test
    void aCrowdAtAColdClusterIsServed() throws Exception {
        try (ChaosCluster cluster = ChaosCluster.start(directory.resolve("nodes"), UnaryOperator.identity())) {
            ClientConfig config = ClientConfig.of(cluster.addresses().toArray(String[]::new));
            try (QuorateClient client = QuorateClient.create(config);
                    LogClient crowd =
                            new LogClient(client.shard(ChaosCluster.LOG), "entry", config.timeout(), 0, AT_ONCE, 100)) {
                crowd.start();
                Awaitility.await("as many as came at once")
                        .atMost(PATIENCE)
                        .until(() -> crowd.answers().acknowledged().size() >= AT_ONCE);
                crowd.stop();
                cluster.awaitEqualReplicas(ChaosCluster.LOG);
                assertThat(crowd.answers().rejected()).isEmpty();
                assertThat(crowd.answers().indeterminate()).isEmpty();
                LogAudit.assertSound(cluster, crowd.answers());
            }
        }
    }
}
