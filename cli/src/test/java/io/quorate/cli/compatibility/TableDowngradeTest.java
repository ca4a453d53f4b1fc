package io.quorate.cli.compatibility;

import static io.quorate.cli.compatibility.Recorder.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.process.FreePorts;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.kv.KvEntry;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.kv.client.KvWritten;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Takes a cluster back to the last release after this build has flushed and compacted its tables. The cluster has one node, so that no other
 * replica can make up for a table that the release cannot read.
 */
@Tag("release")
class TableDowngradeTest {
    private static final List<String> ENGINES = List.of("raft", "paxos", "gossip");

    /** The filter and the index of a table with this many rows have several partitions. */
    private static final int ROWS = 8000;

    private static final int MAX_ROUNDS = 100;
    private static final int OUTSTANDING = 200;

    private final String address = "127.0.0.1:" + FreePorts.pick(1).get(0);
    private final Map<Bytes, Bytes> expected = new HashMap<>();
    private Process node;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @AfterEach
    void killNode() {
        if (node != null) {
            node.destroyForcibly().onExit().join();
        }
    }

    @Test
    void theLastReleaseServesTheTablesOfThisBuild() throws Exception {
        Build release = Build.release(directory);
        start(release);
        run("init --voters 1");
        for (String engine : ENGINES) {
            run("shards create " + engine + " --replicas 1 --consensus " + engine);
        }
        writeTable("released", 100);
        List<Path> released = tables();

        restart(Build.current());
        writeTable("compacted", 1);
        compactAway(released);
        writeTable("flushed", 3);
        List<Path> written = tables();

        restart(release);
        assertThat(tables())
                .as("the release opens the tables instead of replaying the log")
                .containsAll(written);
        assertEveryRow();
        writeTable("back", 7);
        assertEveryRow();
        eventually().untilAsserted(() -> release.run("status --server " + address, directory));
    }

    /** Adds small tables until a compaction has replaced these. */
    private void compactAway(List<Path> tables) throws IOException {
        assertThat(tables).hasSizeGreaterThanOrEqualTo(ENGINES.size()).allMatch(Files::exists);
        for (int round = 0; round < MAX_ROUNDS && tables.stream().anyMatch(Files::exists); round++) {
            writeTable("round-" + round, ROWS / 10 + round);
        }
        assertThat(tables).as("tables that no compaction has replaced").noneMatch(Files::exists);
    }

    /** On each engine, writes every n-th row and a value for a blob file, deletes a row, and flushes. */
    private void writeTable(String value, int step) throws IOException {
        Map<Bytes, Bytes> rows = new HashMap<>(Map.of(Bytes.utf8("blob"), Bytes.utf8(value.repeat(70_000))));
        for (int row = 0; row < ROWS; row += step) {
            rows.put(key(row), Bytes.utf8((value + row).repeat(40)));
        }
        expected.putAll(rows);
        expected.remove(key(step + 1));
        try (QuorateClient client = QuorateClient.of(address)) {
            for (String engine : ENGINES) {
                KvClient kv = KvClient.of(client.shard(new ShardId(engine)));
                putAll(kv, rows);
                kv.delete(key(step + 1));
                run("snapshot take " + engine);
            }
        }
    }

    private static void putAll(KvClient kv, Map<Bytes, Bytes> rows) {
        List<CompletableFuture<KvWritten>> writes = new ArrayList<>();
        rows.forEach((key, value) -> {
            if (writes.size() >= OUTSTANDING) {
                writes.get(writes.size() - OUTSTANDING).join();
            }
            writes.add(kv.putAsync(key, value));
        });
        writes.forEach(CompletableFuture::join);
    }

    /** A scan does not consult the filters, so it also looks up single keys. */
    private void assertEveryRow() {
        try (QuorateClient client = QuorateClient.of(address)) {
            for (String engine : ENGINES) {
                KvClient kv = KvClient.of(client.shard(new ShardId(engine)));
                Map<Bytes, Bytes> found = kv.scan(KvQuery.prefix(Bytes.EMPTY), 2 * ROWS).stream()
                        .collect(Collectors.toMap(KvEntry::key, KvEntry::value));
                assertThat(found).as(engine).isEqualTo(expected);
                for (int row = 2; row < ROWS; row += 97) {
                    assertThat(kv.get(key(row)).map(KvEntry::value).orElse(null))
                            .as("row %d of %s", row, engine)
                            .isEqualTo(expected.get(key(row)));
                }
            }
        }
    }

    private static Bytes key(int row) {
        return Bytes.utf8("a-long-key-that-fills-the-index-" + row);
    }

    private List<Path> tables() throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve("n1/live"))) {
            return files.filter(file -> file.toString().endsWith(".sst")).toList();
        }
    }

    private void start(Build build) throws IOException {
        Path config = Files.writeString(
                directory.resolve("n1.yaml"),
                "{node: n1, listen: '%s', dataDirectory: n1, drain: 1s}".formatted(address));
        Path out = Files.createTempFile(directory, build.name(), ".out");
        node = build.start(
                out,
                directory.resolve("n1.log"),
                Build.MAIN,
                "node",
                "--config",
                config.toString(),
                "--end-with-parent");
        eventually().until(() -> Files.readString(out).contains("n1"));
    }

    private void restart(Build build) throws IOException, InterruptedException {
        node.toHandle().destroy();
        assertThat(node.waitFor(2, TimeUnit.MINUTES)).as("the node stops").isTrue();
        start(build);
        eventually().untilAsserted(() -> run("status"));
    }

    private void run(String line) throws IOException {
        Build.current().run(line + " --server " + address, directory);
    }
}
