package io.quorate.cli.command.health;

import static io.quorate.cli.command.CommandRun.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.cli.fixture.RunningNode;
import io.quorate.cli.process.FreePorts;
import io.quorate.failover.Failover;
import io.quorate.failover.detector.Assessment;
import io.quorate.failover.detector.Health;
import io.quorate.failover.detector.HealthCause;
import io.quorate.failover.detector.HealthEvent;
import io.quorate.statemachine.client.json.Json;
import io.quorate.topology.PeerId;
import io.quorate.wal.io.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The health monitor on three voters and a spare, as an embedder, {@code status} and the metrics show it. */
@Tag("integration")
class ClusterHealthTest {
    private final List<HealthEvent> events = new CopyOnWriteArrayList<>();
    private final int httpPort = FreePorts.pick(1).get(0);

    @TempDir
    private Path directory;

    private LocalCluster nodes;
    private Failover observer;

    @Test
    void eachFaultIsReportedWithItsCause() throws Exception {
        try (LocalCluster started = LocalCluster.daemons(directory)) {
            nodes = started;
            observer = nodes.start(1, "drain: 1s\nhttp: 127.0.0.1:" + httpPort).failover();
            observer.addListener(event -> {
                throw new IllegalStateException("a broken listener must not silence the next one");
            });
            observer.addListener(events::add);
            assertThat(observer.report().nodes()).isEmpty();
            RunningNode n2 = nodes.start(2);
            RunningNode n3 = nodes.start(3);
            RunningNode spare = nodes.start(4);
            run("init --server " + nodes.servers(3));
            run("nodes add " + nodes.address(4) + " --server " + nodes.servers(3));

            allEnginesBecomeHealthy();
            aNodeWithoutAMonitorIsUnknown(n2);
            aBrokenDiskAndAWipedNodeAreNamed(n3, spare);
            theLastNodeSaysThatItIsCutOff();
        }
        assertThat(observer.report().nodes()).isEmpty();
    }

    private void allEnginesBecomeHealthy() {
        for (String engine : List.of("paxos", "gossip")) {
            run("shards create " + engine + " --consensus " + engine + " --server " + nodes.servers(3));
        }
        eventually(() -> assertThat(metrics())
                .contains(
                        "quorate_health_nodes{state=\"healthy\",} 4", "quorate_health_replicas{state=\"healthy\",} 9"));
        eventually(() -> assertThat(observer.report().shards().values())
                .filteredOn(shard -> shard.leader().isPresent())
                .extracting(shard -> shard.shard().value())
                .containsExactlyInAnyOrder("meta", "paxos"));
        eventually(() -> assertThat(status().out()).contains("4 of 4 nodes up").doesNotContain("health:"));
    }

    private void aNodeWithoutAMonitorIsUnknown(RunningNode daemon) {
        assertThatThrownBy(() -> Failover.start(daemon.node())).isInstanceOf(IllegalStateException.class);
        daemon.failover().close();
        awaitHealth(daemon, Health.UNKNOWN, HealthCause.NO_MONITOR);
        assertThat(status().status()).isZero();
        Failover.start(daemon.node());
        awaitHealth(daemon, Health.HEALTHY, HealthCause.NONE);
    }

    private void aBrokenDiskAndAWipedNodeAreNamed(RunningNode n3, RunningNode spare) throws IOException {
        Path unwritable = Files.createSymbolicLink(directory.resolve("link"), directory);
        Files.move(unwritable, directory.resolve("n3/PROBE"), StandardCopyOption.ATOMIC_MOVE);
        nodes.stop(4);
        awaitEvent(spare, Health.FAILED, HealthCause.REFUSED);
        awaitEvent(n3, Health.DEGRADED, HealthCause.DISK_STALLED);
        eventually(() -> assertThat(status().out())
                .containsPattern("health: n4 is FAILED for \\d+ s, as seen by n\\d: it cannot be reached: .*refused")
                .containsPattern("health: n3 is .*its disk fails"));
        CommandRun json = CommandRun.of("status", "--json", "--server", nodes.servers(3));
        assertThat(json.status()).isEqualTo(7);
        assertThat(Json.MAPPER.readTree(json.out()).at("/health/nodes/3/cause").asString())
                .isEqualTo("REFUSED");

        DurableFiles.deleteTree(directory.resolve("n4"));
        nodes.start(4);
        awaitHealth(spare, Health.FAILED, HealthCause.NOT_SERVING);
    }

    private void theLastNodeSaysThatItIsCutOff() throws IOException {
        nodes.stop(2);
        nodes.stop(3);
        eventually(() -> assertThat(metrics()).contains("quorate_health_reaches_majority 0"));
        eventually(
                () -> assertThat(status().out()).containsPattern("health: n1 is DEGRADED .*cut off from the majority"));
    }

    private void awaitHealth(RunningNode daemon, Health state, HealthCause cause) {
        eventually(() -> assertThat(observer.report()
                        .node(daemon.node().identity().peer())
                        .orElseThrow()
                        .health())
                .returns(state, Assessment::state)
                .returns(cause, Assessment::cause));
    }

    private void awaitEvent(RunningNode daemon, Health state, HealthCause cause) {
        PeerId peer = daemon.node().identity().peer();
        eventually(() -> assertThat(events)
                .anyMatch(event -> event.peer().equals(peer)
                        && event.now().state() == state
                        && event.now().cause() == cause));
    }

    private CommandRun status() {
        return CommandRun.of("status", "--server", nodes.address(1));
    }

    private String metrics() throws IOException {
        try (InputStream page =
                URI.create("http://127.0.0.1:" + httpPort + "/metrics").toURL().openStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith("quorate_health_"))
                    .collect(Collectors.joining("\n"));
        }
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(300))
                .untilAsserted(assertion);
    }
}
