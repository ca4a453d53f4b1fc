package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.host.HostedShard;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.service.AdminException;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.Replicas;
import io.quorate.tests.cluster.SuiteEngine;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A shard that is removed is gone from all who served it, known to the metadata or not. */
@Tag("integration")
class ShardRemovalTest {
    private static final ShardId SHARD = new ShardId("s1");

    @TempDir
    Path directory;

    @Test
    void whoWasLetInUnknownToTheMetadataLosesTheShardToo() throws IOException {
        try (LocalCluster nodes = LocalCluster.embedded(directory, node -> new Ledger())) {
            nodes.startAll(3);
            try (ClusterAdmin admin = nodes.admin()) {
                admin.init(3);
                admin.createShard(SHARD, Ledger.NAME, List.of(), 3, SuiteEngine.consensus());
                HostedShard fourth = Newcomers.letIn(nodes, admin, SHARD, "n4");
                Path group = Replicas.directory(directory.resolve("n4"), fourth.descriptor());
                assertThat(group).exists();

                admin.removeShard(SHARD);

                assertThat(nodes.host("n4").find(SHARD)).isEmpty();
                assertThat(group).doesNotExist();
                admin.createShard(SHARD, Ledger.NAME, List.of(), 4, SuiteEngine.consensus());
                assertThat(admin.leader(SHARD).path("generation").asLong()).isEqualTo(2);
                admin.removeShard(SHARD);
                admin.removeShard(SHARD);

                assertThatThrownBy(() -> admin.removeShard(new ShardId("nothing")))
                        .isInstanceOfSatisfying(
                                AdminException.class, e -> assertThat(e.error()).isEqualTo("UNKNOWN_SHARD"));
                assertThatThrownBy(() -> admin.createShard(SHARD, "nonsense", List.of(), 3, SuiteEngine.consensus()))
                        .isInstanceOf(AdminException.class)
                        .hasMessageContainingAll("nonsense", "kv");
            }
        }
    }
}
