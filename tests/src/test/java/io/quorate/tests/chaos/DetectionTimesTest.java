package io.quorate.tests.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.local.NodeProcesses;
import io.quorate.cli.process.ChildProcess;
import io.quorate.cli.process.ProcessCluster;
import io.quorate.failover.FailoverAdmin;
import io.quorate.failover.monitor.HealthMonitor;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.rpc.AdminClient;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Role;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Faults on three node processes under a light load. It asserts the monitor's verdicts, and prints how long they took. */
@Tag("chaos")
class DetectionTimesTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int ROUNDS = Integer.getInteger("health.rounds", 5);
    private static final long PAUSED_SECONDS = Long.getLong("health.seconds", 600);

    private final AdminClient calls = new AdminClient(Optional.empty());
    private final ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor();
    private final AtomicLong acknowledged = new AtomicLong();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private ChaosCluster cluster;
    private QuorateClient client;

    @BeforeEach
    void startUnderLoad() throws Exception {
        String library = PreloadedLibrary.compile("slowfsync", directory).toString();
        cluster = ChaosCluster.start(
                ProcessCluster.open(directory.resolve("nodes"), true),
                Role.VOTER,
                ChaosCluster.SETTINGS + "log: {level: debug}\n",
                spec -> spec.withEnv(Map.of(
                        "LD_PRELOAD",
                        library,
                        "SLOW_FSYNC_FILE",
                        slowMarker(spec.name()).toString())));
        client = cluster.client(Duration.ofSeconds(10));
        KvClient keys = KvClient.of(client.shard(ChaosCluster.KV));
        writer.scheduleAtFixedRate(
                () -> keys.putAsync(Bytes.utf8("key"), Bytes.wrap(new byte[256]))
                        .thenRun(acknowledged::incrementAndGet),
                0,
                20,
                TimeUnit.MILLISECONDS);
        awaitAllHealthy();
    }

    @AfterEach
    void stop() {
        writer.shutdownNow();
        calls.close();
        Optional.ofNullable(client).ifPresent(QuorateClient::close);
        Optional.ofNullable(cluster).ifPresent(ChaosCluster::close);
    }

    @Test
    void aKilledOrFrozenNodeIsFailedOnBothOthers() throws IOException {
        for (int round = 0; round < ROUNDS; round++) {
            int killed = 1 + 2 * round % ChaosCluster.NODES;
            long start = System.nanoTime();
            cluster.nodes().kill(killed);
            awaitVerdict(killed, "FAILED REFUSED");
            print("SIGKILL until FAILED", start);
            cluster.nodes().restart(killed);
            awaitAllHealthy();

            int frozen = 1 + killed % ChaosCluster.NODES;
            start = System.nanoTime();
            cluster.nodes().process(frozen).pause();
            awaitVerdict(frozen, "FAILED SILENT");
            print("SIGSTOP until FAILED", start);
            cluster.nodes().process(frozen).resume();
            awaitAllHealthy();
        }
    }

    @Test
    void pausesOfHalfASecondFailNothing() {
        List<String> before = changes();
        assertThat(before).as("the changes that the nodes have logged").isNotEmpty();
        Random random = new Random(1);
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(PAUSED_SECONDS);
        int pauses = 0;
        for (; System.nanoTime() - end < 0; pauses++) {
            ChildProcess victim = cluster.nodes().process(1 + random.nextInt(ChaosCluster.NODES));
            victim.pause();
            letPass(500);
            victim.resume();
            letPass(500 + random.nextInt(2000));
        }
        List<String> during =
                changes().stream().filter(line -> !before.contains(line)).toList();
        System.out.printf(
                "health: %d pauses and %d writes in %d s; changes of state: %s%n",
                pauses, acknowledged.get(), PAUSED_SECONDS, during);
        assertThat(during).noneMatch(line -> line.contains("-> FAILED"));
        assertThat(acknowledged).hasPositiveValue();
    }

    @Test
    void leadershipLeavesASlowDisk() throws IOException {
        FailoverAdmin.of(cluster.admin()).enable(Duration.ofHours(1));
        for (int round = 0; round < ROUNDS; round++) {
            int slow = eventually()
                    .until(() -> cluster.claimingToLead(ChaosCluster.KV), all -> all.size() == 1)
                    .get(0);
            Path marker = Files.createFile(slowMarker(NodeProcesses.name(slow)));
            long start = System.nanoTime();
            awaitVerdict(slow, "DEGRADED DISK_");
            print(
                    "slow fsync until DEGRADED ("
                            + view(slow)
                                    .path("nodes")
                                    .path(slow - 1)
                                    .path("reason")
                                    .asString() + ")",
                    start);
            eventually()
                    .until(() -> cluster.claimingToLead(ChaosCluster.KV), all -> !all.isEmpty() && !all.contains(slow));
            print("slow fsync until another node leads", start);
            Files.delete(marker);
            awaitAllHealthy();
        }
    }

    private Path slowMarker(String node) {
        return directory.resolve(node + ".slow");
    }

    private void awaitVerdict(int node, String verdict) {
        nodes().filter(observer -> observer != node)
                .forEach(observer -> eventually().untilAsserted(() -> {
                    JsonNode seen = view(observer).path("nodes").path(node - 1);
                    assertThat(seen.path("state").asString() + " "
                                    + seen.path("cause").asString())
                            .startsWith(verdict);
                }));
    }

    private void awaitAllHealthy() {
        eventually()
                .pollInterval(Duration.ofMillis(330))
                .untilAsserted(() -> nodes().map(this::view).forEach(view -> {
                    assertThat(view.findValuesAsString("state"))
                            .as("%s", view)
                            .hasSize(ChaosCluster.NODES)
                            .containsOnly("HEALTHY");
                    assertThat(view.path("trustsTimers").asBoolean()).isTrue();
                }));
    }

    private JsonNode view(int observer) {
        return calls.call(
                cluster.nodes().address(observer),
                HealthMonitor.HEALTH.name(),
                DescriptorJson.object(),
                Duration.ofSeconds(5));
    }

    private List<String> changes() {
        return nodes().flatMap(node -> cluster.nodes().process(node).output().lines())
                .filter(line -> line.contains("] health of "))
                .toList();
    }

    private static Stream<Integer> nodes() {
        return IntStream.rangeClosed(1, ChaosCluster.NODES).boxed();
    }

    private static ConditionFactory eventually() {
        return await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(50))
                .ignoreException(AdminException.class);
    }

    /** The length of a fault is the test's input, so there is no condition to wait for. */
    private static void letPass(long millis) {
        new CompletableFuture<Boolean>()
                .completeOnTimeout(true, millis, TimeUnit.MILLISECONDS)
                .join();
    }

    private static void print(String what, long startNanos) {
        System.out.printf("health: %s: %d ms%n", what, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
    }
}
