package io.quorate.tests.sequences;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.process.FreePorts;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.host.ShardVerification;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Prints how long the repair of a Raft replica takes; {@code -Drepair.mebibytes} sets its size. */
@Tag("chaos")
class LargeRepairTest {
    private static final ShardId SHARD = new ShardId("large");
    private static final int MEBIBYTES = Integer.getInteger("repair.mebibytes", 128);

    private final String[] addresses =
            FreePorts.pick(3).stream().map(port -> "127.0.0.1:" + port).toArray(String[]::new);
    private final Map<Integer, QuorateNode> nodes = new TreeMap<>();

    @TempDir
    private Path directory;

    @AfterEach
    void stop() throws IOException {
        for (QuorateNode node : nodes.values()) {
            node.close();
        }
    }

    private void start(int node) throws IOException {
        nodes.put(node, QuorateNode.lan("n" + node, addresses[node], directory.resolve("n" + node)));
    }

    @Test
    void aLargeReplicaIsRefilled() throws IOException {
        for (int node = 0; node < addresses.length; node++) {
            start(node);
        }
        try (ClusterAdmin admin =
                new ClusterAdmin(List.of(addresses), Optional.empty(), Duration.ofMinutes(3), line -> {})) {
            admin.init(3);
            admin.typed().createShard(SHARD, "kv", List.of(), 3);
            fill();
            admin.typed().checkpoint(SHARD);
            nodes.remove(2).close();
            Harm.kinds(directory.resolve("n2"), "raft/" + admin.find(SHARD).groupId() + ".*sst")
                    .values()
                    .forEach(Harm.FLIP::apply);

            long began = System.nanoTime();
            start(2);
            Reply reply = Reply.of("repair --scrub --server " + addresses[0]);
            System.out.println(MEBIBYTES + " MiB, from the restart until repaired: "
                    + Duration.ofNanos(System.nanoTime() - began));

            assertThat(reply.text()).contains("large on n2: refilled");
            assertThat(admin.verify(SHARD).result()).isEqualTo(ShardVerification.Result.EQUAL);
        }
    }

    private void fill() {
        Random random = new Random(1);
        try (QuorateClient client =
                QuorateClient.create(ClientConfig.of(addresses).withTimeout(Waiting.LIMIT))) {
            KvClient kv = KvClient.of(client.shard(SHARD));
            for (int first = 0; first < 16 * MEBIBYTES; first += 64) {
                IntStream.range(first, first + 64)
                        .mapToObj(key -> {
                            byte[] value = new byte[64 << 10];
                            random.nextBytes(value);
                            return kv.putAsync(Bytes.utf8("k" + (1_000_000 + key)), Bytes.wrap(value));
                        })
                        .toList()
                        .forEach(CompletableFuture::join);
            }
        }
    }
}
