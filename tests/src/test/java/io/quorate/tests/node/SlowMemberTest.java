package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.process.FreePorts;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.statemachine.raft.ApplicationCatalog;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member that is slow to open a new shard does not leave it at the oldest feature level. */
@Tag("integration")
class SlowMemberTest {
    private static final ShardId SHARD = new ShardId("orders");

    private final CompletableFuture<Void> mayOpen = new CompletableFuture<>();
    private final List<QuorateNode> nodes = new ArrayList<>();
    private volatile boolean creating;

    @AfterEach
    void stop() throws IOException {
        mayOpen.complete(null);
        for (QuorateNode node : nodes) {
            node.close();
        }
    }

    @Test
    void creationWaitsForAMemberWhoseNodeIsUp(@TempDir Path directory) throws IOException {
        List<String> addresses =
                FreePorts.pick(3).stream().map(port -> "127.0.0.1:" + port).toList();
        Supplier<KvApplication> slow = () -> {
            if (creating) {
                mayOpen.join();
            }
            return new KvApplication();
        };
        for (int i = 0; i < 3; i++) {
            nodes.add(QuorateNode.builder("n" + i, addresses.get(i), directory.resolve("n" + i))
                    .applications(ApplicationCatalog.of(List.of(i == 2 ? slow::get : KvApplication::new)))
                    .start());
        }
        try (ClusterAdmin admin = new ClusterAdmin(
                addresses.subList(0, 1), Optional.empty(), Duration.ofMinutes(2), this::noteProgress)) {
            admin.init(1);
            addresses.subList(1, 3).forEach(admin::addNode);

            creating = true;
            admin.typed().createShard(SHARD, "kv", List.of(), 3);

            assertThat(admin.typed().surveyVersions(SHARD).versions().featureLevel())
                    .isGreaterThan(1);
        }
    }

    private void noteProgress(String line) {
        if (line.contains("waits longer")) {
            mayOpen.complete(null);
        }
    }
}
