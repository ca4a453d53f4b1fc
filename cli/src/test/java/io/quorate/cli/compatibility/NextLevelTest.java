package io.quorate.cli.compatibility;

import static io.quorate.cli.compatibility.Recorder.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.process.FreePorts;
import io.quorate.wal.log.VersionSupport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Runs nodes that support one feature level more than this build, in a cluster that has not been raised to it. */
@Tag("release")
class NextLevelTest {
    private static final int PRESENT = VersionSupport.FEATURE_LEVELS.newest();
    private static final int NEXT = PRESENT + 1;

    private final Map<String, Process> processes = new HashMap<>();
    private final Map<String, String> addresses = new HashMap<>();
    private Build next;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @BeforeEach
    void compileNextBuild() throws IOException {
        next = Build.withNextLevel(directory);
    }

    @AfterEach
    void killProcesses() {
        List.copyOf(processes.keySet()).forEach(this::kill);
    }

    @Test
    void noShardGetsTheLevelBeforeItsCluster() throws Exception {
        startUpgraded("a");
        Files.writeString(
                directory.resolve("routes.yaml"),
                "{shards: {whole: {voters: [a]}}, routes: {users: {ranges: [{shard: whole}]}}}");
        run("a", "topology apply @/routes.yaml --yes");
        run("a", "shards split whole --at m --yes");
        run("a", "shards create paxos --consensus paxos --replicas 1");
        run("a", "shards create restored --replicas 1");
        run("a", "backup create @/backup");
        run("a", "shards remove restored --yes");
        run("a", "backup restore @/backup --only restored");
        run("a", "shards upgrade paxos");
        assertThat(levels("a")).containsKeys("meta", "whole-a", "whole-b", "paxos", "restored");
        assertThat(levels("a").values()).containsOnly(PRESENT);

        run("a", "shards upgrade meta");
        run("a", "shards upgrade paxos");
        run("a", "shards create later --replicas 1");

        assertThat(levels("a"))
                .containsAllEntriesOf(Map.of("meta", NEXT, "paxos", NEXT, "later", NEXT, "restored", PRESENT));
    }

    @Test
    void aStandbyAndARestoreWaitUntilTheirOwnClusterHasTheLevel() throws Exception {
        start(next, "a");
        run("a", "init --voters 1");
        run("a", "shards create primary --replicas 1");
        run("a", "shards create saved --replicas 1");
        run("a", "kv put primary key shipped");
        run("a", "kv put saved key restored");
        run("a", "backup create @/backup");
        startUpgraded("b");
        run("b", "standby create primary --replicas 1");
        run("a", "standby attach primary " + addresses.get("b"));

        eventually()
                .untilAsserted(() -> assertThat(run("a", "standby list primary").toString())
                        .contains("quorate shards upgrade meta"));
        CommandReply refused = attempt("b", "backup restore @/backup --only saved");
        assertThat(refused.status()).isNotZero();
        assertThat(refused.toString()).contains("quorate shards upgrade meta");
        assertThat(levels("b").values()).doesNotContain(NEXT);

        run("b", "shards upgrade meta");
        run("b", "backup restore @/backup --only saved");

        assertThat(run("b", "kv get saved key").path("value").asString()).isEqualTo("restored");
        eventually()
                .untilAsserted(() -> assertThat(run("b", "kv get primary key --consistency eventual")
                                .path("value")
                                .asString())
                        .isEqualTo("shipped"));
        assertThat(levels("b")).isEqualTo(Map.of("meta", NEXT, "primary", NEXT, "saved", NEXT));
    }

    @Test
    void aRecoveryThatRebuildsTheMetadataDoesNotRaiseTheCluster() throws Exception {
        startUpgraded("a");
        start(next, "b");
        run("a", "nodes add " + addresses.get("b"));
        run("a", "shards create orders --nodes b");
        run("a", "kv put orders key value");
        kill("a");

        eventually().untilAsserted(() -> run("b", "recover --lost a --yes"));

        // New metadata has no record of its former level, so it gets the one that the shards prove.
        assertThat(levels("b")).isEqualTo(Map.of("meta", PRESENT, "orders", PRESENT));
        run("b", "shards upgrade meta");
        assertThat(levels("b")).containsEntry("meta", NEXT);
    }

    /** Creates a cluster of one node with this build, and restarts it with the next. */
    private void startUpgraded(String node) throws IOException {
        start(Build.current(), node);
        run(node, "init --voters 1");
        kill(node);
        start(next, node);
        eventually().untilAsserted(() -> run(node, "status"));
    }

    private void start(Build build, String node) throws IOException {
        String address = addresses.computeIfAbsent(
                node, name -> "127.0.0.1:" + FreePorts.pick(1).get(0));
        Path config = Files.writeString(
                directory.resolve(node + ".yaml"),
                "{node: %1$s, listen: '%2$s', dataDirectory: %1$s, memory: 32MiB}".formatted(node, address));
        Path out = directory.resolve(node + "." + build.name() + ".out");
        Path log = directory.resolve(node + ".log");
        processes.put(
                node, build.start(out, log, Build.MAIN, "node", "--config", config.toString(), "--end-with-parent"));
        eventually().until(() -> Files.readString(out).contains(address));
    }

    private void kill(String node) {
        processes.remove(node).destroyForcibly().onExit().join();
    }

    private Map<String, Integer> levels(String node) {
        Map<String, Integer> levels = new HashMap<>();
        for (JsonNode shard : run(node, "shards list").path("shards")) {
            levels.put(
                    shard.at("/descriptor/shard").asString(),
                    shard.at("/versions/featureLevel").asInt());
        }
        return levels;
    }

    private JsonNode run(String node, String line) {
        CommandReply reply = attempt(node, line);
        assertThat(reply.status()).as("%s: %s", line, reply).isZero();
        return reply.json();
    }

    private CommandReply attempt(String node, String line) {
        return CommandReply.of(line + " --server " + addresses.get(node), directory);
    }
}
