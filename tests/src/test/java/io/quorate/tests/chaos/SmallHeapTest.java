package io.quorate.tests.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.local.NodeProcesses;
import io.quorate.cli.process.ProcessCluster;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.kv.KvEntry;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One client writes more to a node's shards than the heap can hold, although no shard fills a segment of its log. */
@Tag("integration")
class SmallHeapTest {
    private static final List<ShardId> SHARDS =
            IntStream.range(0, 40).mapToObj(i -> new ShardId("s" + i)).toList();
    private static final int VALUES = 14;
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final List<String> JVM = List.of(
            "-Xmx128m",
            "-XX:MaxDirectMemorySize=512m",
            "-XX:+ExitOnOutOfMemoryError",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1");

    @TempDir
    private Path directory;

    private static Bytes key(int number) {
        return Bytes.utf8("k" + number);
    }

    private static Bytes value(ShardId shard, int number) {
        return Bytes.utf8(shard + "/" + number + " ".repeat(256 << 10));
    }

    @Test
    void theLogsOfManyShardsShareTheHeapAndLoseNothing() throws IOException, InterruptedException {
        try (NodeProcesses nodes = new NodeProcesses(ProcessCluster.open(directory, false), 1, JVM, "");
                ClusterAdmin admin = nodes.admin(1, PATIENCE, line -> {});
                QuorateClient client = nodes.client(1, PATIENCE)) {
            nodes.found(admin, 1, 1);
            SHARDS.forEach(shard -> admin.typed().createShard(shard, "kv", List.of(), 1, Consensus.RAFT));
            for (ShardId shard : SHARDS) {
                for (int i = 0; i < VALUES; i++) {
                    KvClient.of(client.shard(shard)).put(key(i), value(shard, i));
                }
            }

            nodes.kill(1);
            nodes.restart(1);
            nodes.awaitListening(1);

            for (ShardId shard : SHARDS) {
                KvClient keys = KvClient.of(client.shard(shard));
                keys.put(key(VALUES), value(shard, VALUES));
                for (int i = 0; i <= VALUES; i++) {
                    assertThat(keys.get(key(i)).map(KvEntry::value)).contains(value(shard, i));
                }
            }
        }
    }
}
