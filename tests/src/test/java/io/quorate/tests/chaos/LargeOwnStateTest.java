package io.quorate.tests.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.process.JavaProcessSpec;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.tests.cluster.SuiteEngine;
import io.quorate.topology.NodeId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes with small heaps carry 1 GiB of immutable files and a million timers. The times are printed for the manual. */
@Tag("chaos")
class LargeOwnStateTest {
    private static final ShardId SHARD = new ShardId("large");
    private static final int TABLES = 1024;
    private static final int WINDOW = 2_000;
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @TempDir
    Path work;

    private ChaosCluster start() throws Exception {
        return ChaosCluster.start(
                work.resolve("nodes"),
                node -> new JavaProcessSpec(
                        node.name(), TablesNode.class.getName(), node.jvmArgs(), node.args(), node.env(), node.log()));
    }

    @Test
    void aNewPeerReceivesFilesThatAreLargerThanItsHeap() throws Exception {
        try (ChaosCluster cluster = start();
                QuorateClient client = cluster.client(PATIENCE)) {
            cluster.admin()
                    .typed()
                    .createShard(SHARD, TablesNode.NAME, List.of(new NodeId("n1")), 1, SuiteEngine.consensus());
            ShardClient shard = client.shard(SHARD);
            CRC32C written = new CRC32C();
            Random random = new Random(1);
            for (int table = 0; table < TABLES; table++) {
                byte[] content = new byte[1 << 20];
                random.nextBytes(content);
                written.update(content);
                committed(shard.append(Bytes.wrap(content)));
            }
            for (int round = 0; round < 5; round++) {
                System.out.printf(
                        "the longest write during a save took %d ms%n",
                        longestWriteMillis(
                                shard,
                                CompletableFuture.runAsync(
                                        () -> cluster.admin().typed().checkpoint(SHARD))));
            }

            String added = cluster.nodes().address(2);
            long began = System.nanoTime();
            cluster.admin().addPeer(SHARD, added, Role.VOTER);
            System.out.printf("a new peer took %d ms%n", millisSince(began));
            Lsn last = committed(shard.append(Bytes.EMPTY));

            assertThat(cluster.admin()
                            .queryNode(added, SHARD, TablesNode.OPENED_WITH, last)
                            .utf8())
                    .isEqualTo(Integer.toString(TABLES));
            assertThat(cluster.admin()
                            .queryNode(added, SHARD, Bytes.EMPTY, last)
                            .utf8())
                    .isEqualTo(Long.toString(written.getValue()));
        }
    }

    @Test
    void onlyTheDueTimerOfAMillionFires() throws Exception {
        try (ChaosCluster cluster = start();
                QuorateClient client = cluster.client(PATIENCE)) {
            cluster.admin().typed().createShard(SHARD, "kv", List.of(), ChaosCluster.NODES, SuiteEngine.consensus());
            Function<Bytes, KvCommand> plain = key -> KvCommand.put(key, key);
            putMillis(client.shard(SHARD), "old", 1_000_000, key -> KvCommand.put(key, key, Duration.ofDays(1)));
            putMillis(client.shard(ChaosCluster.KV), "old", 1_000_000, plain);
            for (int round = 0; round < 5; round++) {
                System.out.printf(
                        "100,000 puts took %d ms with timers and %d ms without%n",
                        putMillis(client.shard(SHARD), "new", 100_000, plain),
                        putMillis(client.shard(ChaosCluster.KV), "new", 100_000, plain));
            }

            KvClient keys = KvClient.of(client.shard(SHARD));
            Bytes brief = Bytes.utf8("brief");
            committed(client.shard(SHARD)
                    .append(KvCommand.put(brief, brief, Duration.ofMillis(1)).encode()));
            Awaitility.await().atMost(PATIENCE).until(() -> keys.get(brief).isEmpty());
            assertThat(keys.get(Bytes.utf8("old0"))).isPresent();
        }
    }

    private static long putMillis(ShardClient shard, String prefix, int count, Function<Bytes, KvCommand> put) {
        long began = System.nanoTime();
        for (int first = 0; first < count; first += WINDOW) {
            IntStream.range(first, first + WINDOW)
                    .mapToObj(number ->
                            shard.append(put.apply(Bytes.utf8(prefix + number)).encode()))
                    .toList()
                    .forEach(LargeOwnStateTest::committed);
        }
        return millisSince(began);
    }

    private static long longestWriteMillis(ShardClient shard, CompletableFuture<Void> save) {
        long longest = 0;
        while (!save.isDone()) {
            long began = System.nanoTime();
            committed(shard.append(Bytes.EMPTY));
            longest = Math.max(longest, millisSince(began));
        }
        save.join();
        return longest;
    }

    private static Lsn committed(CompletableFuture<AppendOutcome> append) {
        if (append.join() instanceof AppendOutcome.Committed committed
                && !committed.result().refused()) {
            return committed.lsn();
        }
        throw new AssertionError(append.join());
    }

    private static long millisSince(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos).toMillis();
    }
}
