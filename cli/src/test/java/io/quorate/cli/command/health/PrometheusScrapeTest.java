package io.quorate.cli.command.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.cli.fixture.Tickets;
import io.quorate.cli.local.NodeProcesses;
import io.quorate.cli.monitoring.MonitoringFiles;
import io.quorate.cli.monitoring.PrometheusProcess;
import io.quorate.cli.process.FreePorts;
import io.quorate.cli.process.ProcessCluster;
import io.quorate.cli.tls.TestCertificates;
import io.quorate.server.tls.TlsMaterial;
import io.quorate.statemachine.raft.TlsFiles;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * A real Prometheus scrapes a cluster over mutual TLS. Nodes n1 and n2 run in this JVM at the lean level. Node n3 is a process at the
 * default level, and the last test kills it.
 */
@Tag("release")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class PrometheusScrapeTest {
    private static final Pattern SELECTOR = Pattern.compile("\\b(?:quorate|ratis|jvm|process)_\\w+(?:\\{[^}]*})?");
    private static final Pattern ALTERNATIVES = Pattern.compile("(\\w+\\{\\w+)=~\"([\\w|]+)\"}");

    /** Leaves out the alerts that depend on the disk of the machine that runs the test. */
    private static final String ALERTS = "ALERTS{alertname!~'Quorate(DiskSpaceLow|DiskSlow|NodeDegraded)'}";

    @TempDir
    private static Path directory;

    private static List<String> targets;
    private static TlsFiles tls;
    private static LocalCluster lean;
    private static NodeProcesses full;
    private static PrometheusProcess prometheus;

    @BeforeAll
    static void startClusterAndPrometheus() throws Exception {
        tls = TestCertificates.make(directory, "prometheus", "EC");
        Files.copy(tls.certificate(), directory.resolve("ca.crt"));
        targets = FreePorts.pick(3).stream().map(port -> "127.0.0.1:" + port).toList();
        prometheus = new PrometheusProcess(directory, targets);
        full = new NodeProcesses(
                ProcessCluster.open(directory.resolve("process"), false),
                3,
                List.of("-Xmx256m", "-XX:TieredStopAtLevel=1"),
                settings(3) + "preset: many-shards\n");
        full.launch(3);
        lean = LocalCluster.daemons(directory, node -> new Tickets());
        lean.start(1, settings(1) + "metrics: lean\n");
        lean.start(2, settings(2) + "metrics: lean\n");
        full.awaitListening(3);
        createShards();
        prometheus.awaitReady();
        awaitSeries("count(quorate_shard_ready{shard='carts'}) == 3");
        for (String shard : List.of("orders", "ledger", "carts", "witnessed")) {
            run("kv put " + shard + " key value");
        }
        run("shards create fair --application tickets --nodes n1");
        run(Tickets.buy("fair", ""));
        assertThatThrownBy(() -> run(Tickets.buy("fair", "sold-out"))).hasMessageContaining("sold-out");
        assertThatThrownBy(() -> run(Tickets.buy("fair", Tickets.BUG))).hasMessageContaining("handler-failed");
        run("backup schedule " + directory.resolve("backups") + " --every 24h");
    }

    private static String settings(int node) {
        return "drain: 100ms\nhttp: %s\ntls: {certificate: %s, key: %s, ca: %2$s}\nbackupPlaces: [%s]\narchivePlaces: [/]\n"
                .formatted(targets.get(node - 1), tls.certificate(), tls.privateKey(), directory.resolve("backups"));
    }

    private static void createShards() throws IOException {
        run("init");
        run("shards create orders --nodes n1,n2");
        run("raid put orders file " + Files.writeString(directory.resolve("file"), "content")
                + " --redundancy raid1:2");
        run("standby create copy --nodes n1");
        run("standby attach orders " + lean.servers(2) + " --as copy");
        run("archive start orders " + directory.resolve("archive") + " --flush 1s");
        run("shards create ledger --consensus paxos");
        run("shards create carts --consensus gossip");
        run("shards create witnessed --nodes n1,n2");
        run("peers add witnessed " + full.address(3) + " --role witness");
        run("shards create raft-pair --nodes n1,n3");
        run("shards create paxos-pair --nodes n1,n3 --consensus paxos");
        run("shards create single --nodes n3");
        run("failover enable --replace-after 5s --balance off");
    }

    private static void run(String command) {
        CommandRun.run("%s --server %s,%s --tls-ca %s --tls-cert %4$s --tls-key %s"
                .formatted(command, lean.servers(2), full.address(3), tls.certificate(), tls.privateKey()));
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable part : new AutoCloseable[] {prometheus, full, lean}) {
            if (part != null) {
                part.close();
            }
        }
    }

    @Test
    @Order(1)
    void everySeriesThatAQuerySelectsExistsAtTheLeanLevel() throws IOException {
        run("leader transfer meta n1"); // only this leader exports the findings
        String queries = MonitoringFiles.ruleQueries() + " " + MonitoringFiles.dashboardQueries();
        Set<String> selectors = new TreeSet<>();
        SELECTOR.matcher(queries).results().forEach(match -> selectors.add(match.group()));
        ALTERNATIVES.matcher(queries).results().forEach(match -> {
            for (String value : match.group(2).split("\\|")) {
                selectors.add(match.group(1) + "='" + value + "'}");
            }
        });

        // Only a program that embeds a node and registers its own JVM metrics has this name for the heap.
        assertThat(selectors.removeIf(selector -> selector.startsWith("jvm_memory_used_bytes")))
                .isTrue();
        assertThat(selectors).contains("quorate_shard_leader", "quorate_failover_holds{cause='no_quorum'}");
        for (String selector : selectors) {
            awaitSeries(selector + " unless on (instance) up{instance='" + targets.get(2) + "'}");
        }
    }

    @Test
    void everyDashboardQueryIsValidAndHasDataUnlessItShowsOnlyTrouble() throws Exception {
        for (String query : MonitoringFiles.dashboardQueries()) {
            prometheus.query(query);
            if (!query.contains("ALERTS")) {
                awaitSeries(query.replaceFirst(" > 0$", ""));
            }
        }
    }

    @Test
    void promtoolAcceptsThePagesOfBothLevels() throws Exception {
        HttpClient client = HttpClient.newBuilder()
                .sslContext(TlsMaterial.load(tls).context())
                .build();
        for (String target : targets) {
            HttpRequest request = HttpRequest.newBuilder(URI.create("https://" + target + "/metrics"))
                    .build();
            String page =
                    client.send(request, HttpResponse.BodyHandlers.ofString()).body();

            assertThat(page).contains("quorate_shard_leader{");
            PrometheusProcess.promtool(directory, page, "check", "metrics");
        }
    }

    @Test
    void aLeanReplicaHasAboutFortySeriesAndTheDefaultHasAll() {
        String count = "count({__name__!~'ALERTS.*', shard='%s', instance='%s'})";
        for (String shard : List.of("meta", "ledger", "carts")) {
            awaitSeries(count.formatted(shard, targets.get(0)) + " <= 42");
        }
        awaitSeries(count.formatted("meta", targets.get(2)) + " > 250");
    }

    @Test
    void everyEngineReportsItsWriteLatency() {
        awaitSeries("count(max by (shard) (quorate_batch_answer_seconds_sum{shard=~'orders|ledger|carts'}) > 0) == 3");
    }

    @Test
    void anIdleClusterRaisesNoAlertAndItsAgesDoNotGrow() {
        eventually()
                .during(Duration.ofSeconds(6))
                .untilAsserted(() -> assertThat(prometheus.query(ALERTS)).isEmpty());

        for (String age : List.of("archive_age", "standby_lag", "gossip_silence")) {
            awaitSeries("max(idelta(quorate_" + age + "_seconds[10s])) <= 0");
        }
    }

    @Test
    @Order(Integer.MAX_VALUE - 1)
    void aMoveByThePlannerIsCounted() {
        String leader = lean.replicas("orders")
                .get(0)
                .status()
                .leader()
                .orElseThrow()
                .node()
                .value();

        run("failover maintenance on " + leader);

        awaitSeries("quorate_failover_actions_total{kind='move_leader'} > 0");
        run("failover maintenance off " + leader);
        awaitSeries("sum(quorate_failover_active) == 1 and sum(quorate_failover_running_actions) == 0");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aKilledNodeFiresAlertsAndOnlyShardsWithoutAMajorityLackALeader() throws Exception {
        full.kill(3);

        eventually()
                .untilAsserted(() -> assertThat(firingSummaries())
                        .contains(
                                "Prometheus cannot scrape " + targets.get(2) + ".",
                                "7 replica(s) have failed.",
                                "The cluster has 1 finding(s) of the kind node_down.",
                                "The cluster has 3 finding(s) of the kind shard_down.",
                                "4 shard(s) have a member that is not ready.",
                                "1 shard(s) have all their replicas on failed nodes.",
                                "Automatic failover is blocked by no_candidate.")
                        .filteredOn(summary -> summary.contains("no leader"))
                        .containsExactlyInAnyOrder(
                                "Shard raft-pair has no leader, and takes no writes.",
                                "Shard paxos-pair has no leader, and takes no writes."));
        assertThat(prometheus.get("rules").findValuesAsString("health"))
                .hasSameSizeAs(MonitoringFiles.ruleQueries())
                .containsOnly("ok");
    }

    private static List<String> firingSummaries() throws IOException, InterruptedException {
        List<String> summaries = new ArrayList<>();
        for (JsonNode alert : prometheus.get("alerts").path("alerts")) {
            if (alert.path("state").asString().equals("firing")) {
                summaries.add(alert.at("/annotations/summary").asString());
            }
        }
        return summaries;
    }

    private static void awaitSeries(String query) {
        eventually()
                .untilAsserted(() ->
                        assertThat(prometheus.query(query)).as("%s", query).isNotEmpty());
    }

    private static ConditionFactory eventually() {
        return await().pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(250))
                .atMost(Duration.ofMinutes(1));
    }
}
