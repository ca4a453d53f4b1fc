package io.quorate.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.cli.node.ConfigFile;
import io.quorate.cli.node.NodeDaemon;
import io.quorate.cli.process.FreePorts;
import io.quorate.statemachine.host.HostedShard;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.raft.ApplicationCatalog;
import io.quorate.statemachine.raft.RatisShardHost;
import io.quorate.statemachine.raft.TlsFiles;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Nodes in this JVM that may start at any address, and the commands for them. */
final class MovableNodes implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Path directory;
    private final Optional<TlsFiles> tls;
    private final Map<String, NodeDaemon> running = new TreeMap<>();

    MovableNodes(Path directory, Optional<TlsFiles> tls) throws IOException {
        this.directory = Files.createDirectories(directory);
        this.tls = tls;
    }

    static List<String> freeAddresses(int count) {
        return FreePorts.pick(count).stream().map(port -> "127.0.0.1:" + port).toList();
    }

    void start(String name, String address, List<String> seeds) throws IOException {
        start(name, address, seeds, "");
    }

    /** @param settings more lines for the node's file */
    void start(String name, String address, List<String> seeds, String settings) throws IOException {
        String text = "node: %s\nlisten: %s\ndataDirectory: %s\nseeds: %s\nmemory: 32MiB\ndrain: 1ms\n"
                        .formatted(name, address, name, seeds)
                + tls.map(files -> "tls: {certificate: %s, key: %s, ca: %s}\n"
                                .formatted(files.certificate(), files.privateKey(), files.trusted()))
                        .orElse("");
        Path file = Files.writeString(directory.resolve(name + ".yaml"), text + settings);
        running.put(name, NodeDaemon.start(ConfigFile.read(file), ApplicationCatalog.of(List.of(KvApplication::new))));
    }

    /** Stops all nodes, and starts n1, n2 and so on at these addresses. */
    void restartAll(List<String> addresses, List<String> seeds) throws IOException {
        close();
        for (int i = 0; i < addresses.size(); i++) {
            start("n" + (i + 1), addresses.get(i), seeds);
        }
    }

    void stop(String name) throws IOException {
        running.remove(name).close();
    }

    String address(String name) {
        return running.get(name).config().advertise().toString();
    }

    RatisShardHost host(String name) {
        return running.get(name).node().host().orElseThrow();
    }

    Optional<HostedShard> replica(String name, String shard) {
        return running.get(name).node().host().orElseThrow().find(new ShardId(shard));
    }

    /** Runs a command that is given only the first running node, unless it names its own servers. */
    CommandRun attempt(String line) {
        String server = line.contains("--server")
                ? ""
                : " --server " + address(running.keySet().iterator().next());
        String certificates = tls.map(files -> " --tls-ca " + files.trusted() + " --tls-cert " + files.certificate()
                        + " --tls-key " + files.privateKey())
                .orElse("");
        return CommandRun.of((line + server + certificates).split(" "));
    }

    String run(String line) {
        CommandRun run = attempt(line + " --timeout 60s");
        assertThat(run.status()).as("%s: %s", line, run).isZero();
        return run.out().strip();
    }

    /** Repeats a command that an election may interrupt. */
    void eventually(String line) {
        await(line).atMost(TIMEOUT).untilAsserted(() -> {
            CommandRun run = attempt(line + " --timeout 10s");
            assertThat(run.status()).as(run.toString()).isZero();
        });
    }

    /** Waits until the cluster is healthy, and its status and metadata name each node at its current address only. */
    void awaitSettled() {
        await("current addresses").atMost(TIMEOUT).untilAsserted(() -> {
            for (String command : List.of("status", "nodes list", "shards list")) {
                List<JsonNode> peers =
                        new ObjectMapper().readTree(run(command + " --json")).findParents("address");
                assertThat(peers).as(command).isNotEmpty().allSatisfy(peer -> {
                    String node =
                            peer.path(peer.has("id") ? "id" : "peer").asText().split("\\.")[0];
                    assertThat(running).containsKey(node);
                    assertThat(peer.path("address").asText()).isEqualTo(address(node));
                });
            }
        });
    }

    @Override
    public void close() throws IOException {
        for (String name : List.copyOf(running.keySet())) {
            stop(name);
        }
    }
}
