package io.quorate.cli.command.members;

import static io.quorate.cli.command.CommandRun.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.client.json.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

@Tag("integration")
class MembersCommandTest {
    @TempDir
    private Path directory;

    @Test
    void nodesFindEachOtherAndSeeALeaveAndAReturnWithoutAMajority() throws IOException {
        try (LocalCluster nodes = LocalCluster.daemons(directory)) {
            nodes.startAll(3);
            CommandRun early = CommandRun.of("members", "--server", nodes.address(1), "--timeout", "10s");
            assertThat(early.status()).isNotZero();
            assertThat(early.err()).contains("quorate init");

            run("init --server " + nodes.servers(2));
            run("nodes add " + nodes.address(3) + " --server " + nodes.servers(2));
            awaitLines(
                    nodes.address(3),
                    "n1\\S+ +\\S+ +alive",
                    "n2\\S+ +\\S+ +alive",
                    "as seen by n3; coordinator \\(unfenced\\): n1");
            awaitLines(nodes.address(1), "n2\\S+ +\\S+ +alive", "n3\\S+ +\\S+ +alive");

            nodes.stop(1);
            awaitLines(nodes.servers(3), "n1\\S+ +\\S+ +left", "as seen by n2; coordinator \\(unfenced\\): n2");

            nodes.start(1);
            awaitLines(nodes.address(3), "n1\\S+ +\\S+ +alive");
            JsonNode json = Json.MAPPER.readTree(
                    run("members --json --server " + nodes.address(3)).out());
            assertThat(json.at("/members/0/address").asString()).isEqualTo(nodes.address(1));
            assertThat(json.at("/members/0/incarnationNumber").asLong()).isPositive();
            assertThat(json.at("/counters/received").asLong()).isPositive();
        }
    }

    private static void awaitLines(String servers, String... patterns) {
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
            CommandRun members = CommandRun.of("members", "--server", servers);
            for (String pattern : patterns) {
                assertThat(members.out()).as(members.toString()).containsPattern(pattern);
            }
        });
    }
}
