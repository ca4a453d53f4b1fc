package io.quorate.statemachine.cluster.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.client.net.LoopbackPorts;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.SkipRecord;
import io.quorate.statemachine.cluster.protocol.SkipOps;
import io.quorate.statemachine.cluster.rpc.AdminClient;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.statemachine.rocksdb.RocksDbMemory;
import io.quorate.statemachine.rocksdb.RocksDbStateStoreFactory;
import io.quorate.statemachine.store.apply.SkipMark;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

@Tag("integration")
class SkipReconcilerTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration QUESTION = Duration.ofMinutes(5);
    private static final ShardId SHARD = new ShardId("s1");

    @TempDir
    Path directory;

    private static String freeAddress() {
        return "127.0.0.1:" + LoopbackPorts.pick(1).get(0);
    }

    private QuorateNode start(String address) throws IOException {
        return QuorateNode.builder("n1", address, directory.resolve("n1"))
                .stores(new RocksDbStateStoreFactory(RocksDbMemory.lan()))
                .checkpointEvery(Duration.ofMinutes(10), 64 << 20)
                .diskReserveBytes(0)
                .start();
    }

    @Test
    void aQuestionThatNobodyConcludesIsWithdrawnAndTheEntryReleased() throws IOException {
        String address = freeAddress();
        try (QuorateNode node = start(address);
                ClusterAdmin admin = new ClusterAdmin(List.of(address), Optional.empty(), PATIENCE, line -> {});
                AdminClient client = new AdminClient(Optional.empty())) {
            admin.init(1);
            admin.typed().createShard(SHARD, KvApplication.NAME, List.of(), 1);
            ObjectNode question =
                    DescriptorJson.object().put("shard", SHARD.value()).put("lsn", 1000);
            JsonNode proposed = client.call(address, "skips.propose", question, PATIENCE);
            SkipRecord record = AdminJson.read(proposed, SkipRecord.class);
            client.call(
                    address,
                    SkipOps.HOLD,
                    SkipOps.Mark.of(record, node.identity().peer()),
                    PATIENCE);
            assertThat(states(node, record)).containsExactly(SkipMark.State.HELD);
            MetadataShard metadata = new MetadataShard(
                    node.host().orElseThrow().shards().find(MetadataShard.ID).orElseThrow());
            long[] now = {0};
            SkipReconciler reconciler = new SkipReconciler(client, QUESTION, () -> now[0]);

            for (long passed : new long[] {0, QUESTION.toNanos()}) {
                now[0] = passed;
                reconciler.reconcile(metadata);
                assertThat(metadata.get(record.key(), SkipRecord.class).orElseThrow())
                        .isEqualTo(record);
            }
            now[0]++;
            reconciler.reconcile(metadata);

            assertThat(metadata.get(record.key(), SkipRecord.class)
                            .orElseThrow()
                            .state())
                    .isEqualTo(SkipRecord.State.WITHDRAWN);
            Awaitility.await("released")
                    .atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(states(node, record)).containsExactly(SkipMark.State.RELEASED));
        }
    }

    private static List<SkipMark.State> states(QuorateNode node, SkipRecord record) {
        return node.host().orElseThrow().shards().entries().marks(record.group()).stream()
                .map(SkipMark::state)
                .toList();
    }
}
