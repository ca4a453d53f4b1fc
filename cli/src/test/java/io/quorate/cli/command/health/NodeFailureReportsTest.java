package io.quorate.cli.command.health;

import static io.quorate.cli.command.CommandRun.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.cli.fixture.RunningNode;
import io.quorate.cli.process.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The first node holds the metadata and stays well; each test breaks other nodes. */
@Tag("integration")
class NodeFailureReportsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    private Path directory;

    private LocalCluster nodes;
    private String server;

    @BeforeEach
    void start() throws IOException {
        nodes = LocalCluster.daemons(directory);
        nodes.start(1);
        server = " --server " + nodes.address(1);
        run("init" + server);
    }

    @AfterEach
    void stop() throws IOException {
        nodes.close();
    }

    private static CommandRun attempt(String line) {
        return CommandRun.of(line.split(" "));
    }

    private static HttpResponse<String> health(int port) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/health"))
                .build();
        return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void aRemovedNodeIsUnhealthyAlsoAfterARestart() throws Exception {
        int port = FreePorts.pick(1).get(0);
        String settings = "drain: 1s\nhttp: 127.0.0.1:" + port + "\n";
        RunningNode daemon = nodes.start(2, settings);
        run("nodes add " + nodes.address(2) + server);
        await().atMost(TIMEOUT).until(() -> daemon.node().host().isPresent());
        assertThat(health(port).statusCode()).isEqualTo(200);
        await("a node without shards leads to the metadata")
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(
                                attempt("status --server " + nodes.address(2)).out())
                        .containsPattern("meta +leader"));

        run("nodes remove n2 --yes" + server);
        await().atMost(TIMEOUT).until(() -> health(port).statusCode() == 503);
        nodes.stop(2);
        nodes.start(2, settings);

        assertThat(health(port).statusCode()).isEqualTo(503);
        assertThat(health(port).body()).contains("out-of-service", "was removed");
        assertThat(attempt("status --server " + nodes.address(2)).out()).contains("serves nothing", "was removed");
    }

    @Test
    void aShardThatCannotBeOpenedIsReportedWithTheSystemsReason() throws IOException {
        RunningNode daemon = nodes.start(3);
        run("nodes add " + nodes.address(3) + server);
        await().atMost(TIMEOUT).until(() -> daemon.node().host().isPresent());
        Path shards = directory.resolve("n3").resolve("shards");
        Files.delete(shards);
        Files.createFile(shards);

        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(attempt("shards create blocked --nodes n3 --timeout 2s" + server)
                                .err())
                        .containsPattern("quorate: .*blocked on n3: cannot be opened: .*" + shards + ".*NO_LEADER"));
        assertThat(attempt("status" + server).out()).contains("blocked on n3: cannot be opened");
    }

    @Test
    void commandsNameTheFullDiskOfAShardWithoutALeader() throws IOException {
        for (int node = 4; node <= 5; node++) {
            nodes.start(node);
            run("nodes add " + nodes.address(node) + server);
        }
        run("shards create full --nodes n4,n5" + server);
        nodes.stop(4);
        nodes.stop(5);
        nodes.start(4, "drain: 1s\ndiskReserve: 1000000GiB\n");

        for (String line : new String[] {"peers list full", "kv put full k v", "kv get full k"}) {
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(
                                    attempt(line + " --timeout 1s" + server).err())
                            .containsPattern("quorate: .*full on n4: the disk of .* less than the reserve"));
        }
    }
}
