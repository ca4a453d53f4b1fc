package io.quorate.statemachine.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.statemachine.node.stripe.ChunkHost;
import io.quorate.statemachine.node.stripe.GrpcChunkNodes;
import io.quorate.topology.ClusterId;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.stripe.chunk.ChunkFile;
import io.quorate.wal.stripe.chunk.ChunkRequest;
import io.quorate.wal.stripe.chunk.ChunkRequest.Operation;
import io.quorate.wal.stripe.chunk.ChunkUse;
import io.quorate.wal.stripe.store.GroupSweep;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whose chunks are, and who may remove them; on a cluster of one real node. */
@Tag("integration")
class ChunkOwnersTest {
    private static final NodeId NODE = new NodeId("n1");

    @TempDir
    private static Path directory;

    private static String address;
    private static QuorateNode node;
    private static ClusterAdmin admin;
    private static ClusterId cluster;

    @BeforeAll
    static void found() throws IOException {
        address = "127.0.0.1:" + QuorateNodeTest.freePort();
        node = QuorateNode.lan(NODE.value(), address, directory);
        admin = ClusterAdmin.of(address);
        cluster = admin.init(1);
    }

    @AfterAll
    static void stop() throws IOException {
        admin.close();
        node.close();
    }

    /** What somebody has who takes the node's address for that of a node of a cluster. */
    private static GrpcChunkNodes takenFor(ClusterId cluster, NodeId name) {
        return new GrpcChunkNodes(
                () -> cluster, () -> Map.of(name, new ChunkHost(address, "", ChunkUse.NORMAL)), Optional.empty());
    }

    /** Begins a file of a group, and answers with where it lies. */
    private static Path chunksOf(UUID group) {
        try (GrpcChunkNodes nodes = takenFor(cluster, NODE)) {
            ChunkFile file = new ChunkFile(group, new Lsn(1), 0, new Lsn(1), 4096);
            nodes.call(NODE, ChunkRequest.of(Operation.BEGIN, file, 0)).join();
        }
        Path chunks = directory.resolve("chunks").resolve(group.toString());
        assertThat(chunks).isNotEmptyDirectory();
        return chunks;
    }

    private static Path chunksOfNew(ShardId shard) {
        admin.typed().createShard(shard, "kv", List.of(), 1);
        return chunksOf(admin.find(shard).groupId());
    }

    private static void assertRefused(ClusterId meant, NodeId name) {
        UUID group = UUID.randomUUID();
        Path chunks = chunksOf(group);
        try (GrpcChunkNodes nodes = takenFor(meant, name)) {
            assertThat(GroupSweep.run(nodes, Set::of)).isEmpty();
            for (Operation operation : Operation.values()) {
                assertThatThrownBy(nodes.call(name, ChunkRequest.of(operation, ChunkFile.before(group), 0))::join)
                        .hasMessageContaining("meant for " + meant + "/" + name);
            }
        }
        assertThat(chunks).isNotEmptyDirectory();
    }

    @Test
    void aClusterThatOnceHadTheAddressRemovesNothing() {
        assertRefused(new ClusterId(UUID.randomUUID()), NODE);
    }

    @Test
    void aNodeDoesNotAnswerForAnotherOfItsCluster() {
        assertRefused(cluster, new NodeId("n2"));
    }

    @Test
    void chunksOfRemovedShardsAndEarlierGenerationsGoAndOthersStay() {
        ShardId orders = new ShardId("orders");
        Path first = chunksOfNew(orders);
        admin.typed().removeShard(orders);
        sweepUntilGone(first);

        Path second = chunksOfNew(orders);
        chunksOf(UUID.fromString(first.getFileName().toString())); // as a node has them that was away
        sweepUntilGone(first);
        assertThat(second).isNotEmptyDirectory();
    }

    private static void sweepUntilGone(Path chunks) {
        await().atMost(Duration.ofSeconds(30)).untilAsserted(() -> {
            node.sweepChunks();
            assertThat(chunks).doesNotExist();
        });
    }

    @Test
    void chunksOfAShardThatIsCreatedDuringASweepStay() {
        UUID old = UUID.randomUUID();
        UUID late = UUID.randomUUID();
        chunksOf(old);
        try (GrpcChunkNodes nodes = takenFor(cluster, NODE)) {
            Set<UUID> removed = GroupSweep.run(nodes, () -> {
                chunksOf(late);
                return Set.of();
            });
            assertThat(removed).contains(old).doesNotContain(late);
        }
    }
}
