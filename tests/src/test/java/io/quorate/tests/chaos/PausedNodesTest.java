package io.quorate.tests.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.client.QuorateClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Node processes with the default timeouts are paused by signals. No node fails, so no leader changes. */
@Tag("chaos")
class PausedNodesTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** Longer than any timeout, so that an election which a pause has caused would show. */
    private static final Duration SETTLING = Duration.ofSeconds(3);

    @TempDir
    private Path directory;

    @Test
    void leadersOutlastShortPausesOfOneNodeAndLongPausesOfAll() throws Exception {
        try (ChaosCluster cluster = ChaosCluster.start(directory.resolve("nodes"), UnaryOperator.identity());
                QuorateClient writer = cluster.client(PATIENCE)) {
            RegisterReads.write(writer, "first");
            List<Long> before = epochs(cluster);
            for (int node = 1; node <= ChaosCluster.NODES; node++) {
                pause(cluster, List.of(node), Duration.ofSeconds(1));
                RegisterReads.write(writer, "after a pause of " + node);
            }
            for (int round = 0; round < 3; round++) {
                pause(cluster, List.of(1, 2, 3), Duration.ofSeconds(5));
                RegisterReads.write(writer, "after a pause of all, " + round);
            }
            assertThat(epochs(cluster)).isEqualTo(before);
        }
    }

    private static void pause(ChaosCluster cluster, List<Integer> nodes, Duration length) {
        nodes.forEach(node -> cluster.nodes().process(node).pause());
        try {
            rest(length);
        } finally {
            nodes.forEach(node -> cluster.nodes().process(node).resume());
        }
        rest(SETTLING);
    }

    private static void rest(Duration length) {
        Awaitility.await().pollDelay(length).atMost(PATIENCE).until(() -> true);
    }

    private static List<Long> epochs(ChaosCluster cluster) {
        return Stream.of(ChaosCluster.KV, ChaosCluster.LOG)
                .map(shard -> Awaitility.await("a status")
                        .atMost(PATIENCE)
                        .until(() -> cluster.status(1, shard), status -> status.isPresent())
                        .orElseThrow()
                        .path("epoch")
                        .asLong())
                .toList();
    }
}
