package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.tests.cluster.Ledger;
import io.quorate.topology.NodeId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A Raft voter that was down during its removal still has the old members in its log. */
@Tag("integration")
class FormerVoterTest {
    private static final ShardId SHARD = ShardId.METADATA;
    private static final NodeId FORMER = new NodeId("n3");

    @Test
    void itIsAddedAlthoughItClosesItselfAfterItWasOpenedForThat(@TempDir Path directory) throws IOException {
        try (LocalCluster nodes = LocalCluster.daemons(directory, node -> new Ledger(entry -> {}))) {
            nodes.startAll(3);
            Runnable awaitClosed = () -> await().atMost(LocalCluster.TIMEOUT)
                    .until(() -> nodes.shard("n3", SHARD)
                            .status()
                            .health()
                            .toString()
                            .contains("closed"));
            Consumer<String> slowAddition = line -> {
                if (line.contains("receives the shard")) {
                    awaitClosed.run();
                }
            };
            try (ClusterAdmin admin = new ClusterAdmin(
                    List.of(nodes.address("n1"), nodes.address("n2"), nodes.address("n3")),
                    Optional.empty(),
                    LocalCluster.TIMEOUT,
                    slowAddition)) {
                admin.init(3);
                nodes.stop("n3");
                admin.removePeer(SHARD, FORMER);
                nodes.start("n3");
                awaitClosed.run();

                admin.addPeer(SHARD, nodes.address("n3"), Role.VOTER);

                assertThat(admin.members(SHARD).roles()).containsEntry(FORMER, Role.VOTER);
            }
        }
    }
}
