package io.quorate.cli.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.cli.process.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/**
 * Restores the backups of releases into a new cluster of two nodes, which striped files need. The expected values are those that {@code LevelTenBackups} and {@code
 * LevelNineData} wrote. {@link StoredDataTest} restores the rest of the backups of release 0.3.
 */
class ReleasedBackupsTest {
    private static final List<String> NODES = List.of("n1", "n2");
    private static final int LAST_ROUND = 3;

    private final List<String> addresses = FreePorts.pick(NODES.size()).stream()
            .map(port -> "127.0.0.1:" + port)
            .toList();
    private LocalCluster nodes;

    @TempDir
    private Path directory;

    @BeforeEach
    void startCluster() throws IOException {
        for (int i = 0; i < NODES.size(); i++) {
            Files.writeString(
                    directory.resolve(NODES.get(i) + ".yaml"),
                    "{node: %1$s, listen: '%2$s', dataDirectory: %1$s, memory: 32MiB, drain: 1ms}"
                            .formatted(NODES.get(i), addresses.get(i)));
        }
        nodes = LocalCluster.ofFiles(directory);
        nodes.startAll(NODES);
        run("init --voters 1");
    }

    @AfterEach
    void stopCluster() throws IOException {
        nodes.close();
    }

    @Test
    void aScheduledBackupOfRelease04RestoresFromTheLayersOfEarlierOnes() throws IOException {
        assertRestoresRound("scheduled", LAST_ROUND, LAST_ROUND);
    }

    @Test
    void aPlainBackupOfRelease04Restores() throws IOException {
        assertRestoresRound("plain", 1, LAST_ROUND);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    @Tag("integration")
    void anEarlierScheduledBackupOfRelease04RestoresTheValuesOfItsTime(int number) throws IOException {
        assertRestoresRound("scheduled", number, number);
    }

    @Test
    @Tag("integration")
    void aBackupOfRelease03RestoresOnRaftAndPaxos() throws IOException {
        Baselines.unpack("a46c7165", "backups/plain", directory.resolve("place"));

        run("backup restore @/place --only kv-raft,kv-paxos");

        for (String shard : List.of("kv-raft", "kv-paxos")) {
            assertThat(scan(shard)).isEqualTo(Map.of("lasting-first", "first", "~blob", "0123456789".repeat(27_000)));
        }
    }

    private void assertRestoresRound(String place, int number, int round) throws IOException {
        Baselines.unpack("70b7030e", "copies/" + place, directory.resolve("place"));

        run("backup restore @/place --number " + number);

        for (String engine : List.of("raft", "paxos", "gossip")) {
            assertThat(scan(engine)).as(engine).isEqualTo(keysAfter(round, engine));
        }
        assertFile("constant", "constant".repeat(1500));
        if (round > 1) {
            assertFile("replaced", ("round-" + round).repeat(10));
        }
    }

    private static Map<String, String> keysAfter(int lastRound, String engine) {
        Map<String, String> keys = new TreeMap<>();
        for (int i = 10; i < 50; i++) {
            keys.put("key-" + i, engine + " " + i);
        }
        for (int round = 1; round <= lastRound; round++) {
            keys.remove("key-1" + round);
            keys.put("added-" + round, String.valueOf(round));
            keys.put("changed", String.valueOf(round));
        }
        return keys;
    }

    private Map<String, String> scan(String shard) {
        Map<String, String> keys = new TreeMap<>();
        run("kv scan " + shard)
                .path("entries")
                .forEach(entry -> keys.put(
                        entry.path("key").asString(), entry.path("value").asString()));
        return keys;
    }

    private void assertFile(String name, String content) {
        run("raid get raft " + name + " --save @/" + name);
        assertThat(directory.resolve(name)).hasContent(content);
    }

    private JsonNode run(String line) {
        CommandReply reply = CommandReply.of(line + " --server " + String.join(",", addresses), directory);
        assertThat(reply.status()).as("%s: %s", line, reply).isZero();
        return reply.json();
    }
}
