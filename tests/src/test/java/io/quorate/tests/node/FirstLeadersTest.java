package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.cluster.metadata.ShardInfo;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.SuiteEngine;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** New shards are led by different nodes: one that leads most of them is what all clients wait for. */
@Tag("integration")
class FirstLeadersTest {
    private static final int SHARDS = 9;

    @TempDir
    Path directory;

    private static NodeId firstMember(ShardInfo record) {
        return record.descriptor().peers().get(0).id().node();
    }

    private static NodeId leader(ClusterAdmin admin, ShardId shard) {
        return admin.typed().leader(shard).node();
    }

    @Test
    void theFirstMemberOfAShardLeadsIt() throws IOException {
        try (LocalCluster nodes = LocalCluster.embedded(directory, node -> new Ledger())) {
            nodes.startAll(3);
            try (ClusterAdmin admin =
                    new ClusterAdmin(nodes.addresses(), Optional.empty(), LocalCluster.TIMEOUT, line -> {})) {
                admin.init(3);
                int asMeant = 0;
                for (int number = 1; number <= SHARDS; number++) {
                    ShardId shard = new ShardId("s" + number);
                    ShardInfo record =
                            admin.typed().createShard(shard, KvApplication.NAME, List.of(), 3, SuiteEngine.consensus());
                    asMeant += leader(admin, shard).equals(firstMember(record)) ? 1 : 0;
                }
                assertThat(asMeant)
                        .as("on a machine that stands still for a second the election timeout may come first")
                        .isGreaterThan(SHARDS / 2 + 1);
            }
        }
    }
}
