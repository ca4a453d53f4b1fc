package io.quorate.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.process.FreePorts;
import io.quorate.server.QuorateServer;
import io.quorate.statemachine.cluster.status.BuildInfo;
import io.quorate.statemachine.node.QuorateNode;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The release and the commit appear wherever an operator looks for a version. */
class BuildReportTest {
    private static final BuildInfo BUILD = BuildInfo.CURRENT;
    private static final JsonMapper JSON = new JsonMapper();

    @Test
    void theVersionOptionNamesTheReleaseOfTheParentPomAndTheCommit() throws IOException {
        assertThat(Files.readString(Path.of("..", "pom.xml")))
                .contains("<quorate.release>" + BUILD.release() + "</quorate.release>");
        assertThat(CommandRun.of("--version").out().lines())
                .endsWith("Release " + BUILD.release() + ", commit " + BUILD.commit());
    }

    @Test
    void statusTheTopologyAndAMetricNameTheBuildOfANode(@TempDir Path directory) throws IOException {
        List<String> addresses =
                FreePorts.pick(2).stream().map(port -> "127.0.0.1:" + port).toList();
        String status = "status --server " + addresses.get(0);
        try (QuorateServer server = QuorateServer.builder(
                        QuorateNode.builder("n1", addresses.get(0), directory).bootstrap(addresses.subList(0, 1)))
                .http(addresses.get(1))
                .start()) {
            server.node().awaitFormed(Duration.ofMinutes(1));
            URI topology = URI.create("http://" + addresses.get(1) + "/api/v1/replication/topology");
            await().atMost(Duration.ofMinutes(1))
                    .ignoreException(IOException.class)
                    .untilAsserted(() -> {
                        assertThat(CommandRun.run(status).out())
                                .contains("release " + BUILD.release() + ", commit " + BUILD.shortCommit());
                        assertNamesTheBuild(
                                JSON.readTree(CommandRun.run(status + " --json").out()));
                        assertNamesTheBuild(JSON.readTree(topology.toURL().openStream()));
                    });
            assertThat(server.samples().get("quorate_build_info").get(0).labels())
                    .containsEntry("release", BUILD.release())
                    .containsEntry("commit", BUILD.commit());
        }
    }

    private static void assertNamesTheBuild(JsonNode answer) {
        assertThat(answer.at("/nodes/0/release").asString()).isEqualTo(BUILD.release());
        assertThat(answer.at("/nodes/0/commit").asString()).isEqualTo(BUILD.commit());
    }
}
