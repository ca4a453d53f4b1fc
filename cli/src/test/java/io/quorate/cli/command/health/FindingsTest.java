package io.quorate.cli.command.health;

import static io.quorate.cli.command.CommandRun.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.cli.process.FreePorts;
import io.quorate.statemachine.client.authority.ClusterFacts;
import io.quorate.statemachine.client.authority.ShardFact;
import io.quorate.statemachine.client.json.Json;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.statemachine.shard.lifecycle.NodeAuthority;
import io.quorate.topology.Generation;
import io.quorate.topology.ShardId;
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
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The command, the HTTP API and the metrics show the same findings. */
@Tag("integration")
class FindingsTest {
    private static final Pattern COUNTED = Pattern.compile("quorate_findings\\{code=\"(\\w+)\".* [1-9]");
    private final String http = "127.0.0.1:" + FreePorts.pick(1).get(0);
    private final HttpClient client = HttpClient.newHttpClient();

    @Test
    void allViewsAgreeAndARefusedReplicaIsNotReady(@TempDir Path directory) throws Exception {
        try (LocalCluster nodes = LocalCluster.daemons(directory)) {
            QuorateNode first = nodes.start(1, "http: " + http).node();
            QuorateNode second = nodes.start(2).node();
            run("init --voters 1 --server " + nodes.servers(2));
            String server = " --server " + nodes.address(1);
            run("shards create here --nodes n1" + server);
            run("shards create there --consensus paxos --nodes n2" + server);
            run("shards create both --consensus gossip --nodes n1,n2" + server);
            run("archive start there " + directory.resolve("archive") + server);
            awaitFindings(nodes, 0, "metadata_voters_few");

            second.access().reportRejection(Optional.of("its access file was rejected"));
            run("slots pause there archive" + server);
            awaitFindings(nodes, 7, "access_file_rejected", "archive_stopped", "metadata_voters_few");

            nodes.stop(2);
            awaitFindings(nodes, 5, "shard_down", "node_down", "shard_at_risk", "metadata_voters_few");
            assertThat(get("/ready")).doesNotContain("\"ready\":false");

            // As if n1 had returned to a disk image from before the shard moved to n2.
            NodeAuthority authority = first.host().orElseThrow().shards().authority();
            ShardFact moved = ShardFact.of(
                    Generation.FIRST,
                    ShardFact.Stage.ACTIVE,
                    1_000_000,
                    Map.of(second.identity().peer(), 0L));
            authority.learn(ClusterFacts.decided(Generation.FIRST, Map.of(new ShardId("here"), moved), Set.of()));
            assertThat(get("/ready")).contains("\"serving\",\"healthy\":true,\"ready\":false", "is no longer a member");
        }
    }

    private void awaitFindings(LocalCluster nodes, int exit, String... codes) {
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
            CommandRun status = CommandRun.of("status", "--json", "--server", nodes.address(1));
            JsonNode findings = Json.MAPPER.readTree(status.out()).get("findings");
            assertThat(findings.findValuesAsString("code")).as("%s", findings).containsExactly(codes);
            assertThat(status.status()).isEqualTo(exit);
            assertThat(withoutServers(Json.MAPPER
                            .readTree(get("/api/v1/replication/health"))
                            .get("findings")))
                    .isEqualTo(withoutServers(findings));
            assertThat(COUNTED.matcher(get("/metrics")).results().map(match -> match.group(1)))
                    .containsExactly(codes);
            String text = CommandRun.of("status", "--server", nodes.address(1)).out();
            for (String field : List.of("code", "severity", "message", "text", "commandLine", "placeholders")) {
                findings.findValuesAsString(field)
                        .forEach(value -> assertThat(text).contains(value));
            }
            assertThat(findings.findValuesAsString("commandLine"))
                    .allMatch(line -> line.endsWith(" --server " + nodes.address(1)));
        });
    }

    /** The commands of the HTTP API ask the nodes that answer, and those of the status ask the nodes that it was given. */
    private static String withoutServers(JsonNode findings) {
        return findings.toString().replaceAll(" --server [0-9.:,]+", " --server");
    }

    private String get(String path) throws IOException, InterruptedException {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create("http://" + http + path)).build();
        return client.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }
}
