package io.quorate.cli.command.health;

import static io.quorate.cli.command.CommandRun.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.cli.fixture.Tickets;
import io.quorate.cli.process.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares docs/MONITORING.md with the metrics that a running cluster exports. */
class MonitoringPageTest {
    private static final Path PAGE = Path.of("..", "docs", "MONITORING.md");
    private static final Pattern TABLE_ROW =
            Pattern.compile("^\\| `((?:quorate|ratis)_\\w+)` \\| (\\w+) \\|", Pattern.MULTILINE);
    private static final Pattern TYPE_LINE = Pattern.compile("^# TYPE (\\w+) (\\w+)$", Pattern.MULTILINE);
    private static final Pattern MENTION = Pattern.compile("\\b((?:quorate|ratis)_\\w*[a-z])\\b");
    private static final int NODES = 2;

    @TempDir
    private Path directory;

    @Test
    void everyMetricThatAnAlertUsesIsInATable() throws IOException {
        String page = Files.readString(PAGE);
        List<String> mentioned = MENTION.matcher(page)
                .results()
                .map(match -> match.group(1).replaceFirst("_bucket$", ""))
                .toList();

        assertThat(mentioned)
                .isNotEmpty()
                .isSubsetOf(typesByName(TABLE_ROW, page).keySet());
    }

    @Test
    @Tag("integration")
    void theTablesListEveryQuorateMetricAndOnlyExportedMetrics() throws IOException {
        Map<String, String> documented = typesByName(TABLE_ROW, Files.readString(PAGE));
        documented.remove("quorate_tls_expiry_seconds"); // these nodes have no TLS; TlsRenewalTest reads it
        List<Integer> httpPorts = FreePorts.pick(NODES);
        try (LocalCluster nodes = LocalCluster.daemons(directory, node -> new Tickets())) {
            for (int node = 1; node <= NODES; node++) {
                nodes.start(
                        node,
                        "drain: 1s\nbackupPlaces: [" + directory.resolve("backups") + "]\nhttp: 127.0.0.1:"
                                + httpPorts.get(node - 1) + "\n");
            }
            createShardWithEveryFeature(nodes.servers(NODES));
            countRequests(nodes);

            // Senders and the stripe keeper register their metrics in the background.
            await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
                Map<String, String> exported = scrape(httpPorts);
                exported.keySet().removeIf(name -> !name.startsWith("quorate_") && !documented.containsKey(name));
                assertThat(documented)
                        .as("metrics and their types in %s", PAGE)
                        .containsExactlyInAnyOrderEntriesOf(exported);
            });
        }
    }

    /** Each call counts once, although two replicas apply it. */
    private static void countRequests(LocalCluster nodes) {
        nodes.run("shards create fair --application tickets --replicas " + NODES);
        nodes.eventually(Tickets.buy("fair", ""));
        nodes.expect(ExitCode.REFUSED, Tickets.buy("fair", "sold-out"));
        nodes.run("tables call fair Holds {\"owner\":\"ann\"}");
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(nodes.run("tables requests fair --sort calls")
                                .lines()
                                .takeWhile(line -> !line.isEmpty())
                                .map(line -> line.replaceFirst("(\\d+) +\\d+ +[\\d.]+", "$1")
                                        .replaceAll(" +", " ")))
                        .containsExactly(
                                "REQUEST KIND CALLS HANDLER us P99 ms REFUSALS",
                                "Buy command 2 sold-out: 1",
                                "Holds query 1",
                                "Lapse timer 1",
                                "Notify message 1"));
        assertThat(nodes.run("tables requests fair"))
                .containsPattern("(?m)^\\S+Z +\\p{XDigit}{16} Buy +refused \\(sold-out\\)");
    }

    private void createShardWithEveryFeature(String servers) throws IOException {
        String options = " --server " + servers;
        run("init" + options);
        run("shards create orders --replicas " + NODES + options);
        run("shards create carts --consensus gossip --replicas " + NODES + options);
        run("standby create copy --replicas 1" + options);
        run("standby attach orders " + servers + " --as copy" + options);
        run("archive start orders " + directory.resolve("archive") + options);
        Path file = Files.writeString(directory.resolve("file"), "content");
        run("raid put orders file " + file + " --redundancy raid1:" + NODES + options);
        run("backup schedule " + directory.resolve("backups") + options);
    }

    private static Map<String, String> scrape(List<Integer> ports) throws IOException, InterruptedException {
        HttpClient client = HttpClient.newHttpClient();
        Map<String, String> types = new TreeMap<>();
        for (int port : ports) {
            HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/metrics"))
                    .build();
            String body =
                    client.send(request, HttpResponse.BodyHandlers.ofString()).body();
            types.putAll(typesByName(TYPE_LINE, body));
        }
        return types;
    }

    private static Map<String, String> typesByName(Pattern nameAndType, String text) {
        Map<String, String> types = new TreeMap<>();
        nameAndType.matcher(text).results().forEach(match -> types.put(match.group(1), match.group(2)));
        return types;
    }
}
