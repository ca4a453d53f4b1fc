package io.quorate.cli.command.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.WriteConcern;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Grows a cluster from three nodes to five while each shard has a writer, and prints the rates of writes. */
@Tag("chaos")
class RebalanceUnderLoadTest {

    private static final List<String> SHARDS = List.of("raft-1", "raft-2", "paxos-1", "paxos-2", "gossip-1");
    private static final int WINDOW = 8;
    private static final Duration PHASE = Duration.ofSeconds(12);

    private final AtomicBoolean writing = new AtomicBoolean(true);
    private final AtomicLong acknowledged = new AtomicLong();

    @TempDir
    private Path directory;

    private LocalCluster nodes;

    private CommandRun run(String command) {
        return CommandRun.of((command + " --server " + nodes.servers(3)).split(" "));
    }

    private String ok(String command) {
        CommandRun run = run(command + " --timeout 60s");
        assertThat(run.status()).as(command + ": " + run).isZero();
        return run.out();
    }

    @AfterEach
    void stop() throws IOException {
        nodes.close();
    }

    @Test
    void everyWriteSucceedsAndIsKept() throws IOException {
        nodes = LocalCluster.daemons(directory);
        nodes.startAll(5);
        ok("init");
        SHARDS.forEach(shard -> ok("shards create " + shard + " --consensus " + shard.split("-")[0]));
        ok("nodes add " + nodes.address(4));
        ok("nodes add " + nodes.address(5));
        ExecutorService threads = Executors.newCachedThreadPool();
        try (QuorateClient client = QuorateClient.of(nodes.servers(3).split(","))) {
            Map<KvClient, CompletableFuture<Integer>> writers = new HashMap<>();
            for (String shard : SHARDS) {
                KvClient keys = KvClient.of(client.shard(new ShardId(shard))).withConcern(WriteConcern.MAJORITY);
                preload(keys);
                ok("snapshot take " + shard);
                writers.put(keys, CompletableFuture.supplyAsync(() -> write(keys), threads));
            }
            Runnable idle = () -> await().pollDelay(PHASE).forever().until(() -> true);
            measure("warming up", idle);
            measure("before", idle);
            measure(
                    "during",
                    () -> assertThat(ok("nodes rebalance").lines())
                            .filteredOn(line -> line.contains("moved from"))
                            .hasSize(6));
            measure("after", idle);
            writing.set(false);
            writers.forEach((keys, written) -> await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(written.join())
                            .isEqualTo(keys.scan(KvQuery.prefix(Bytes.utf8("key")), written.join() + 1)
                                    .size())));
        } finally {
            threads.shutdownNow();
        }
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> ok("status"));
    }

    private static void preload(KvClient keys) {
        for (int i = 0; i < 64; i++) {
            byte[] value = new byte[256 << 10];
            new Random(i).nextBytes(value);
            keys.put(Bytes.utf8("large" + i), Bytes.wrap(value));
        }
    }

    private int write(KvClient keys) {
        int written = 0;
        while (writing.get()) {
            IntStream.range(written, written + WINDOW)
                    .mapToObj(i -> keys.putAsync(Bytes.utf8("key" + i), Bytes.wrap(new byte[100])))
                    .toList()
                    .forEach(CompletableFuture::join);
            written += WINDOW;
            acknowledged.addAndGet(WINDOW);
        }
        return written;
    }

    private void measure(String phase, Runnable work) {
        long before = acknowledged.get();
        long began = System.nanoTime();
        work.run();
        double seconds = (System.nanoTime() - began) / 1e9;
        System.out.printf("%s: %.0f writes/s for %.0f s%n", phase, (acknowledged.get() - before) / seconds, seconds);
    }
}
