package io.quorate.tests.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.process.FreePorts;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class HeapBudgetTest {
    @TempDir
    private Path directory;

    /** Ratis keeps a log's open segment in the heap. With the whole heap of the tests, these writes fit into one. */
    @Test
    void aNodeWithASmallBudgetClosesTheSegmentsOfItsLogsEarly() throws IOException {
        String address = "127.0.0.1:" + FreePorts.pick(1).get(0);
        try (QuorateNode node = QuorateNode.builder("n1", address, directory)
                .heapBudgetBytes(32 << 20)
                .bootstrap(List.of(address))
                .initialShard("s", "kv")
                .start()) {
            node.awaitFormed(Duration.ofMinutes(1));
            KvClient keys = KvClient.of(node.client().shard(new ShardId("s")));
            for (int i = 0; i < 20; i++) {
                keys.put(Bytes.utf8("k" + i), Bytes.wrap(new byte[256 << 10]));
            }
            assertThat(keys.get(Bytes.utf8("k0"))).isPresent();

            try (Stream<Path> files = Files.walk(directory.resolve("raft"))) {
                assertThat(files.filter(file -> file.getFileName().toString().matches("log_\\d+-\\d+")))
                        .anyMatch(closed -> closed.toFile().length() > 1 << 20);
            }
        }
    }
}
