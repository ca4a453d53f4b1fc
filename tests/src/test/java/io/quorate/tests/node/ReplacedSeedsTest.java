package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.logapp.LogApplication;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client and an admin that know only a node which then goes away. */
@Tag("integration")
class ReplacedSeedsTest {
    private static final ShardId USED = new ShardId("used");
    private static final ShardId UNUSED = new ShardId("unused");
    private static final Bytes PUT = new KvCommand.Put(Bytes.utf8("k"), Bytes.utf8("v")).encode();

    @TempDir
    private Path directory;

    @Test
    void whatOneShardOrCallHasLearnedServesAllOthers() throws IOException {
        try (LocalCluster nodes = LocalCluster.embedded(directory, name -> new LogApplication())
                        .init(3);
                ClusterAdmin admin = ClusterAdmin.of(nodes.address(1));
                QuorateClient client =
                        QuorateClient.create(ClientConfig.of(nodes.address(1)).withTimeout(LocalCluster.TIMEOUT))) {
            admin.typed().createShard(USED, KvApplication.NAME, List.of(), 3, Consensus.RAFT);
            admin.typed().createShard(UNUSED, KvApplication.NAME, List.of(), 3, Consensus.RAFT);
            assertThat(client.shard(USED).appendAndWait(PUT)).isInstanceOf(Committed.class);
            try (ClusterAdmin observer = ClusterAdmin.of(nodes.address(1))) {
                assertThat(observer.typed().status()).hasSize(3);

                nodes.stop(1);

                assertThat(observer.typed().status()).hasSize(2);
            }
            assertThat(client.shard(UNUSED).appendAndWait(PUT)).isInstanceOf(Committed.class);
            assertThat(client.orderedWriter(USED).append(PUT).join()).isInstanceOf(Committed.class);
        }
    }
}
