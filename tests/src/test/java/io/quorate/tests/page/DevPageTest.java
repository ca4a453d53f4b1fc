package io.quorate.tests.page;

import static io.quorate.tests.page.Browser.shard;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.command.Main;
import io.quorate.cli.local.DevCluster;
import io.quorate.cli.process.ChildProcess;
import io.quorate.cli.process.JavaProcessSpec;
import io.quorate.statemachine.client.json.Json;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The page that {@code quorate dev} prints, in Chromium. */
@Tag("release")
class DevPageTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir
    Path directory;

    @Test
    void thePageShowsTheKillOfTheLeaderThatServedItAndItsSuccessor() throws Exception {
        ChildProcess dev = ChildProcess.start(JavaProcessSpec.of("dev", Main.class, directory.resolve("dev.log"))
                .withJvmArgs(List.of("-XX:TieredStopAtLevel=1"))
                .withArgs(List.of("dev", "--json", "--directory", "" + directory.resolve("cluster"))));
        try (Browser browser = new Browser()) {
            var cluster = Json.MAPPER.readValue(dev.awaitLine("\"page\"", TIMEOUT), DevCluster.Started.class);
            URI page = URI.create(cluster.page());
            BalancedCluster.run("leader", "transfer", "orders", "n1", "--server=" + cluster.server());
            browser.open(page.getPort(), page.getPath() + "?order=name");
            browser.awaitText("h1", "The cluster is healthy");
            browser.awaitText("header", "via n1");
            browser.awaitText(shard("orders") + " .leader", "n1");

            ProcessHandle.of(cluster.nodes().getFirst().pid()).orElseThrow().destroyForcibly();

            browser.awaitText(".node.bad h4", "n1");
            Browser.eventually(() -> assertThat(browser.texts(shard("orders") + " .leader"))
                    .singleElement()
                    .isIn("n2", "n3"));
            assertThat(browser.address()).isEqualTo(cluster.nodes().get(1).http() + page.getPath() + "?order=name");
            browser.awaitText("header", "via n2", "Live");

            dev.awaitLine("runs again", TIMEOUT);
            browser.awaitText("h1", "The cluster is healthy");
            BalancedCluster.run("peers", "remove", "meta", "n3", "--server=" + cluster.server());
            browser.awaitText("#problems", "Shard meta", "the metadata shard has 2 voters");
        } finally {
            dev.terminate(TIMEOUT);
        }
    }
}
