package io.quorate.tests.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.local.NodeProcesses;
import io.quorate.cli.process.FreePorts;
import io.quorate.cli.process.ProcessCluster;
import io.quorate.cli.process.ProcessSpec;
import io.quorate.tests.tables.BankJar;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The page of examples/bank in Chromium, behind its own nginx.conf, with the token that its README makes. */
@Tag("release")
class BankPageTest {
    private static final Path EXAMPLE = Path.of("../examples/bank").toAbsolutePath();
    private static final List<String> JVM = List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");
    private static final String NAME = "<img src=x onerror=alert(1)> & +ann";

    /** The page's port, and those of three nodes, of which only the first runs. */
    private final List<Integer> ports = FreePorts.pick(4);

    private NodeProcesses nodes;

    /** A failure leaves the logs of all processes here. */
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void aLimitedTokenShowsABalanceLiveUntilItIsRevoked() throws Exception {
        Path access = directory.resolve("tls/access.yaml");
        BalancedCluster.run("certs", "init", directory.resolve("tls").toString());
        String withoutToken = Files.readString(access);
        Files.writeString(access, BalancedCluster.run(command("certs token")), StandardOpenOption.APPEND);
        BalancedCluster.run(command("certs issue"));
        try (ProcessCluster processes = ProcessCluster.open(directory.resolve("nodes"), true);
                Browser browser = new Browser("localhost")) {
            installPackage(processes);
            startNode(processes);
            startNginx(processes);
            call("Open", "{'name': 'zoe', 'cents': 100}");

            browser.open("https://127.0.0.1:" + ports.get(0), "/");
            watch(browser, "wrong");
            browser.awaitText("#status", "refused");
            watch(browser, Files.readString(directory.resolve("page.token")));
            browser.awaitText("#status", "there is no account " + NAME);
            call("Open", "{'name': '" + NAME + "', 'cents': 5}");
            browser.awaitText("#balance", "5 cents");
            call("Transfer", "{'from': 'zoe', 'to': '" + NAME + "', 'cents': 30}");
            browser.awaitText("#balance", "35 cents");
            assertThat(browser.texts("#name")).containsExactly(NAME);
            assertThat(browser.texts("img")).isEmpty();
            assertThat(browser.script("return performance.getEntriesByType('navigation')[0].nextHopProtocol"))
                    .isEqualTo("h2");
            browser.assertNoOutsideRequestOrError();

            nodes.process(1).pause();
            browser.awaitText("#status", "Reconnecting");
            assertThat(browser.texts("#balance")).containsExactly("");
            nodes.process(1).resume();
            browser.awaitText("#balance", "35 cents");

            nodes.kill(1);
            browser.awaitText("#status", "Reconnecting");
            nodes.restart(1);
            call("Transfer", "{'from': 'zoe', 'to': '" + NAME + "', 'cents': 7}");
            browser.awaitText("#balance", "42 cents");

            Files.writeString(access, withoutToken);
            browser.awaitText("#status", "refused");
            assertThat(browser.texts("#balance")).containsExactly("");
        }
    }

    /** Returns the README's line that begins like this, for the test's directory. */
    private String line(String start) throws IOException {
        return Files.readAllLines(EXAMPLE.resolve("README.md")).stream()
                .filter(text -> text.startsWith(start))
                .findAny()
                .orElseThrow()
                .replace("/tmp/qs", directory.toString());
    }

    private String[] command(String start) throws IOException {
        return line("./quorate " + start).replaceAll("^./quorate | >>.*", "").split(" ");
    }

    private void installPackage(ProcessCluster processes) throws Exception {
        BashLines.run(processes, "install", Map.of(), "cd ..; " + line(".ci/typescript") + "; " + line("npm install"));
    }

    private void startNode(ProcessCluster processes) throws IOException {
        String settings = BankJar.build(directory, "bank", UnaryOperator.identity())
                + "memory: 32MiB\nhttp: 127.0.0.1:" + ports.get(1) + "\n"
                + Files.readString(directory.resolve("tls/n1.snippet.yaml"));
        nodes = new NodeProcesses(processes, 1, JVM, settings);
        nodes.launch(
                1,
                "bootstrap: {peers: ['" + nodes.address(1) + "'], shards: [{name: bank-1, application: bank}],"
                        + " routes: [{name: bank, hash: [bank-1]}]}\n");
    }

    private void startNginx(ProcessCluster processes) throws IOException, InterruptedException {
        String recipe = Files.readString(EXAMPLE.resolve("web/nginx.conf"))
                .replace("/tmp/qs", directory.toString())
                .replace(":8443 ", ":" + ports.get(0) + " ");
        for (int node = 1; node <= 3; node++) {
            recipe = recipe.replace(":710" + node + ";", ":" + ports.get(node) + ";");
        }
        assertThat(recipe).doesNotContain(":8443 ", ":7101;", ":7102;", ":7103;");
        Path file = Files.writeString(directory.resolve("nginx.conf"), recipe);
        String nginx = Browser.onPath("nginx", "nginx").toString();
        List<String> command = List.of(nginx, "-e", "stderr", "-p", EXAMPLE + "/web", "-c", file.toString());
        processes
                .start(new ProcessSpec.External("nginx", command, Map.of(), processes.logOf("nginx")))
                .awaitReady(() -> NodeProcesses.canConnect(ports.get(0)), BalancedCluster.PATIENCE);
    }

    private static void watch(Browser browser, String token) {
        browser.script("token.value = arguments[0]; account.value = arguments[1]", token, NAME);
        browser.click("button");
    }

    /** The request is its own idempotency key, so it is repeated until the node is ready. */
    private void call(String command, String json) {
        BalancedCluster.eventually()
                .untilAsserted(() -> BalancedCluster.run(
                        "tables",
                        "call",
                        "bank",
                        command,
                        json.replace('\'', '"'),
                        "--idempotency-key=" + command + json.hashCode(),
                        "--server=" + nodes.address(1),
                        "--tls-ca=" + directory.resolve("tls/ca.crt"),
                        "--tls-cert=" + directory.resolve("tls/operator.crt"),
                        "--tls-key=" + directory.resolve("tls/operator.key")));
    }
}
