package io.quorate.cli.command.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.TrialCredentials;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.local.NodeProcesses;
import io.quorate.cli.process.ProcessCluster;
import io.quorate.cli.process.TrialJvm;
import io.quorate.statemachine.access.AccessToken;
import io.quorate.statemachine.client.json.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Follows the JSON log of three real nodes through an outage, and searches their bundle for planted secrets. */
@Tag("integration")
class DebugBundleTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final String PLANTED = "planted";

    @TempDir
    private Path directory;

    private TrialCredentials credentials;
    private NodeProcesses nodes;

    @Test
    void anOutageHasTwoLinesAndABundleWithoutAMajorityHasNoSecrets() throws Exception {
        credentials = TrialCredentials.make(directory.resolve("tls"), "n1,n2,n3");
        List<String> jvm = new ArrayList<>(TrialJvm.options(Map.of()));
        jvm.add("-Dshop.password=planted-property");
        try (ProcessCluster processes = ProcessCluster.open(directory.resolve("nodes"), true)) {
            nodes = new NodeProcesses(
                    processes,
                    3,
                    jvm,
                    """
                    archivePlaces: [/]
                    log: {format: json}
                    s3: {endpoint: 'http://user:planted-password@127.0.0.1:1'}
                    """,
                    spec -> spec.withEnv(
                            Map.of("AWS_SECRET_ACCESS_KEY", "planted-s3", "AWS_EC2_METADATA_DISABLED", "true")));
            for (int node = 1; node <= 3; node++) {
                nodes.launch(node, credentials.settings("n" + node));
            }
            for (int node = 1; node <= 3; node++) {
                nodes.awaitListening(node);
            }
            fill();
            checkOutage();
            checkLevels();
            checkBundle();
        }
    }

    private CommandRun as(String role, String command) {
        return CommandRun.of((command + " --server " + nodes.address(1) + credentials.tokenOptions(role)).split(" "));
    }

    private String run(String command) {
        CommandRun run = as("operator", command);
        assertThat(run.status()).as(run.toString()).isZero();
        return run.out();
    }

    private void fill() {
        CommandRun.run("init --server " + String.join(",", nodes.addresses(3)) + credentials.tokenOptions("operator"));
        for (String engine : List.of("raft", "paxos", "gossip")) {
            run("shards create on-" + engine + " --consensus " + engine);
            run("kv put on-" + engine + " planted-key planted-value");
        }
    }

    private List<JsonNode> events(int node) throws IOException {
        String output = nodes.process(node).output();
        List<JsonNode> events = new ArrayList<>();
        for (String line :
                output.substring(0, output.lastIndexOf('\n') + 1).lines().toList()) {
            if (!line.startsWith("node n" + node + " runs at")) { // This line is on standard output.
                events.add(Json.MAPPER.readTree(line));
            }
        }
        return events;
    }

    private List<JsonNode> eventsSince(int count) throws IOException {
        List<JsonNode> all = events(1);
        return all.subList(count, all.size());
    }

    private static List<String> field(List<JsonNode> events, String name) {
        return events.stream().map(event -> event.path(name).asString()).toList();
    }

    private void awaitHealth() {
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(500))
                .until(
                        () -> as("operator", "status --json"),
                        run -> run.status() == 0 && run.out().contains("\"findings\":[]"));
    }

    private void checkOutage() throws Exception {
        for (String shard : List.of("meta", "on-raft", "on-paxos")) {
            run("leader transfer " + shard + " n1");
        }
        awaitHealth();
        assertThat(field(events(1), "node")).containsOnly("n1");
        assertThat(field(events(1), "shard")).contains("on-raft", "on-paxos", "on-gossip");
        int before = events(1).size();

        nodes.kill(3);
        for (String engine : List.of("raft", "paxos", "gossip")) {
            run("kv put on-" + engine + " planted-key planted-again");
        }
        await().atMost(TIMEOUT).until(() -> field(eventsSince(before), "event").contains("peer_down"));
        List<JsonNode> whileDead = aboutThirdNode(eventsSince(before));
        assertThat(field(whileDead, "event")).as("%s", whileDead).containsExactly("peer_down");
        nodes.restart(3);
        await().atMost(TIMEOUT).until(() -> field(eventsSince(before), "event").contains("peer_up"));
        awaitHealth();

        List<JsonNode> outage = eventsSince(before);
        assertThat(outage)
                .noneMatch(event ->
                        event.has("stack") || event.path("logger").asString().contains(".grpc."));
        assertThat(field(outage, "message"))
                .noneMatch(text -> text.contains("health of n3: FAILED") || text.contains("member n3"));
        // A node that starts on a busy machine may miss further pings.
        assertThat(String.join(
                        " ",
                        field(outage, "event").stream()
                                .filter(name -> name.startsWith("peer_"))
                                .toList()))
                .matches("peer_down peer_up( peer_down peer_up)*");
    }

    private List<JsonNode> aboutThirdNode(List<JsonNode> events) {
        return events.stream()
                .filter(event -> !event.has("shard"))
                .filter(event -> Stream.of("n3", nodes.address(3))
                        .anyMatch(event.path("message").asString()::contains))
                .toList();
    }

    private void checkLevels() throws IOException {
        assertThat(as("writer", "debug log-level debug").err()).contains("needs the role operator");
        assertThat(as("operator", "debug log-level debug --nodes n9").err()).contains("there is no node 'n9'");
        assertThat(field(events(1), "level")).doesNotContain("debug");
        run("debug log-level debug --nodes n1");
        assertThat(run("debug log-level").lines()).containsExactly("n1  debug", "n2  info", "n3  info");
    }

    private void checkBundle() throws Exception {
        // The archive cannot be written, so its path appears in messages of the log and of the status.
        Path archive = directory.resolve("planted-archive");
        run("archive start on-raft " + archive + " --flush 1s");
        Files.move(archive, directory.resolve("moved"));
        Files.writeString(archive, "");
        run("kv put on-raft planted-key planted-last");
        await().atMost(TIMEOUT).until(() -> nodes.process(1).output().contains(PLANTED));
        assertThat(run("debug bundle --save " + directory.resolve("whole.zip"))).contains("n1, n2, n3");

        nodes.process(2).terminate(TIMEOUT);
        nodes.kill(3);
        await().atMost(TIMEOUT).until(() -> field(events(1), "level").contains("debug"));
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(events(1))
                        .filteredOn(event -> event.path("logger").asString().startsWith("org.apache.ratis"))
                        .anyMatch(event -> event.path("shard").asString().matches("meta|on-raft")));
        Path file = directory.resolve("bundle.zip");
        assertThat(as("writer", "debug bundle --save " + file).err()).contains("needs the role operator");
        assertThat(file).doesNotExist();
        CommandRun run = as("operator", "debug bundle --save " + file);
        assertThat(run.status()).as(run.toString()).isEqualTo(ExitCode.PARTLY.status());
        assertThat(run.out()).contains("node n2 at " + nodes.address(2) + ": it did not answer", "node n3 at");

        Map<String, String> files = unpack(file);
        assertThat(files.get("summary.json")).contains("n2", "n3", "no_answer");
        assertThat(files.get("findings.jsonl")).contains("node_down");
        assertThat(files.get("n1/status.jsonl")).contains("on-paxos", "appliedLsn");
        assertThat(files.get("n1/settings.txt")).contains("log.format: json", "s3.endpoint: http://127.0.0.1:1");
        assertThat(files.get("n1/log.txt")).contains("at " + nodes.address(3) + " cannot be reached");
        assertThat(files.get("n1/metrics.txt")).contains("quorate_heap_retained_ratio", "jvm_memory_bytes_used");
        assertThat(files.get("n1/threads.txt")).contains("\"n1-timer", "\"main\"", "@group-");
        assertThat(files.get("n1/jvm.txt")).contains("-Xmx");

        AccessToken token = credentials.token("operator");
        String privateKey = Files.readAllLines(credentials.file("n1.key")).get(1);
        for (Map<String, String> bundle : List.of(files, unpack(directory.resolve("whole.zip")))) {
            bundle.forEach((name, text) -> assertThat(text.lines())
                    .as(name)
                    .noneMatch(line -> Stream.of(PLANTED, token.secret(), token.sha256(), privateKey)
                            .anyMatch(line::contains)));
        }
    }

    private static Map<String, String> unpack(Path file) throws IOException {
        Map<String, String> files = new TreeMap<>();
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(file))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                files.put(entry.getName(), new String(zip.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        return files;
    }
}
