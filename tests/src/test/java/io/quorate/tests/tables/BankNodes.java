package io.quorate.tests.tables;

import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.local.NodeProcesses;
import io.quorate.cli.process.FreePorts;
import io.quorate.cli.process.JavaProcessSpec;
import io.quorate.cli.process.ProcessCluster;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardId;
import io.quorate.topology.plan.Topology;
import io.quorate.topology.route.KeyRanges;
import io.quorate.topology.route.Route;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Three daemon processes with HTTP, whose route {@code bank} has the account ann in the shard {@code low} and zoe in {@code high}. */
public final class BankNodes implements AutoCloseable {
    public static final Duration TIMEOUT = Duration.ofSeconds(120);
    public static final ShardId LOW = new ShardId("low");
    public static final int COUNT = 3;

    private static final ShardId HIGH = new ShardId("high");
    private static final List<String> JVM = List.of("-Xmx384m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

    private final NodeProcesses nodes;
    private final ClusterAdmin admin;
    private final List<Integer> httpPorts = FreePorts.pick(COUNT);
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    public BankNodes(Path directory, UnaryOperator<JavaProcessSpec> tuning) {
        this.nodes = new NodeProcesses(ProcessCluster.open(directory.resolve("nodes"), true), COUNT, JVM, "", tuning);
        this.admin = nodes.admin(COUNT, TIMEOUT, line -> {});
    }

    /** @param settings what {@link BankJar#build} has returned, and further lines of the nodes' files */
    public void start(String settings, Consensus engine) throws IOException, InterruptedException {
        for (int node = 1; node <= COUNT; node++) {
            nodes.launch(node, settings + "http: 127.0.0.1:" + httpPorts.get(node - 1) + "\n");
        }
        for (int node = 1; node <= COUNT; node++) {
            nodes.awaitListening(node);
        }
        admin.init(COUNT);
        List.of(LOW, HIGH).forEach(shard -> admin.typed().createShard(shard, "bank", List.of(), COUNT, engine));
        Route ranges = new KeyRanges(List.of(new KeyRanges.Range("", "m", LOW), new KeyRanges.Range("m", "", HIGH)));
        Topology wanted = new Topology(Map.of(), Map.of(), Map.of("bank", Optional.of(ranges)));
        admin.topology().apply(admin.topology().plan(wanted, Optional.empty()), step -> {});
        for (String name : List.of("ann", "zoe")) {
            String account = "{\"name\":\"" + name + "\",\"cents\":1000}";
            await().atMost(TIMEOUT)
                    .until(() -> post(1, "commands/Open", account, "Idempotency-Key", name)
                                    .statusCode()
                            == 200);
        }
    }

    public NodeProcesses processes() {
        return nodes;
    }

    public int leader() {
        return NodeProcesses.number(admin.typed().leader(LOW).self().node().value());
    }

    /** Sends a transfer from ann to zoe. The headers are names and values in turn. */
    public HttpResponse<String> transfer(int node, long cents, String... headers)
            throws IOException, InterruptedException {
        return post(node, "commands/Transfer", "{\"from\":\"ann\",\"to\":\"zoe\",\"cents\":" + cents + "}", headers);
    }

    public HttpResponse<String> post(int node, String path, String json, String... headers)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + httpPorts.get(node - 1) + "/api/v1/shards/bank/" + path))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(json));
        return http.send(
                (headers.length == 0 ? request : request.headers(headers)).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    public static String idOf(HttpResponse<String> answer) {
        return answer.headers().firstValue("Quorate-Call-Id").orElseThrow();
    }

    /** Returns the output of {@code tables requests bank}. */
    public String requests(String options) {
        return CommandRun.run(
                        "tables requests bank " + options + " --server " + String.join(",", nodes.addresses(COUNT)))
                .out();
    }

    @Override
    public void close() {
        try (nodes;
                admin) {
            http.shutdownNow();
        }
    }
}
