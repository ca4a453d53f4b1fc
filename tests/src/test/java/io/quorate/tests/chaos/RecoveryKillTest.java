package io.quorate.tests.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.local.NodeProcesses;
import io.quorate.cli.process.ProcessCluster;
import io.quorate.failover.recovery.ClusterRecovery;
import io.quorate.failover.recovery.RecoveryResult;
import io.quorate.failover.recovery.plan.RecoveryPlan;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.recovery.RecoveryProtocol;
import io.quorate.statemachine.cluster.rpc.AdminClient;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.kv.KvEntry;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.WriteConcern;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two of four node processes are lost, so every write that a majority acknowledged has reached a survivor. During each step of the
 * recovery a survivor gets SIGKILL. The run is then abandoned, and repeated through either survivor. {@code -Drecovery.seed} replays the
 * choices, and {@code -Drecovery.every=N} kills in every Nth step only.
 */
@Tag("chaos")
class RecoveryKillTest {
    private static final int NODES = 4;
    private static final int KEYS = 20;
    private static final int MAX_RUNS = 100;
    private static final int MAX_DELAY_MILLIS = 300;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final List<String> ENGINES = List.of("raft", "paxos", "gossip");
    private static final List<String> JVM = List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

    private final long seed = Long.getLong("recovery.seed", System.nanoTime());
    private final int every = Integer.getInteger("recovery.every", 1);
    private final Random random = new Random(seed);
    private final Set<String> steps = new HashSet<>();
    private final List<String> history = new ArrayList<>();
    private Optional<CompletableFuture<Void>> kill = Optional.empty();

    @TempDir
    private Path directory;

    private NodeProcesses nodes;

    @Test
    void aRecoveryOfTheMetadatasMajoritySurvivesKills() throws Exception {
        run(NODES);
    }

    @Test
    void aRebuildOfLostMetadataSurvivesKills() throws Exception {
        run(1);
    }

    private void run(int metadataVoters) throws Exception {
        try (NodeProcesses started =
                new NodeProcesses(ProcessCluster.open(directory, false), NODES, JVM, "memory: 64MiB\n")) {
            nodes = started;
            nodes.launchAll(NODES);
            try (ClusterAdmin admin = admin(nodes.addresses(NODES))) {
                admin.init(metadataVoters);
                ENGINES.forEach(engine ->
                        admin.typed().createShard(new ShardId(engine), "kv", List.of(), NODES, Consensus.of(engine)));
            }
            onEachShard(shard -> IntStream.range(0, KEYS).forEach(key -> shard.put(bytes(key), bytes(key))));
            nodes.kill(1);
            nodes.kill(2);
            note("n1 and n2 are lost; seed " + seed);

            boolean finished = false;
            for (int run = 0; run < MAX_RUNS && !finished; run++) {
                finished = recover();
            }

            assertThat(finished).as("finished").isTrue();
            assertThat(history).anyMatch(line -> line.startsWith("kill"));
            assertRecovered();
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("-Drecovery.seed=" + seed + "\n" + String.join("\n", history), e);
        }
    }

    private void note(String event) {
        history.add(event);
        System.out.println(Instant.now() + " " + event);
    }

    private static Bytes bytes(int key) {
        return Bytes.utf8("k" + key);
    }

    private static ClusterAdmin admin(List<String> seeds) {
        return new ClusterAdmin(seeds, Optional.empty(), TIMEOUT, line -> {});
    }

    private int anySurvivor() {
        return 3 + random.nextInt(2);
    }

    private void onEachShard(Consumer<KvClient> work) {
        try (QuorateClient client = QuorateClient.create(
                ClientConfig.of(nodes.address(3), nodes.address(4)).withTimeout(TIMEOUT))) {
            ENGINES.forEach(engine ->
                    work.accept(KvClient.of(client.shard(new ShardId(engine))).withConcern(WriteConcern.MAJORITY)));
        }
    }

    /** Returns true if the run was complete, and no node was killed during it. */
    private boolean recover() {
        kill = Optional.empty();
        try (ClusterAdmin admin = admin(List.of(nodes.address(anySurvivor())))) {
            RecoveryPlan plan = new ClusterRecovery(admin, line -> {}).plan(Set.copyOf(NodeProcesses.ids(1, 2)));
            RecoveryResult result = new ClusterRecovery(admin, this::beforeStep).recover(plan);
            note("failures: " + result.failures());
            return result.isComplete() && kill.isEmpty();
        } catch (AdminException | CancellationException e) {
            note(e.getMessage());
            return false;
        } finally {
            kill.ifPresent(CompletableFuture::join);
        }
    }

    private void beforeStep(String step) {
        if (kill.isPresent()) {
            throw new CancellationException("abandoned before: " + step);
        }
        if (steps.add(step) && (steps.size() + seed) % every == 0) {
            int victim = anySurvivor();
            note("kill n" + victim + " during: " + step);
            kill = Optional.of(CompletableFuture.runAsync(
                    () -> killAndRestart(victim),
                    CompletableFuture.delayedExecutor(random.nextInt(MAX_DELAY_MILLIS), TimeUnit.MILLISECONDS)));
        }
    }

    private void killAndRestart(int node) {
        nodes.kill(node);
        try (AdminClient client = new AdminClient(Optional.empty())) {
            nodes.restart(node);
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .ignoreException(AdminException.class)
                    .until(() -> {
                        assertThat(nodes.process(node).isAlive())
                                .as(nodes.process(node)::output)
                                .isTrue();
                        return client.call(
                                        nodes.address(node),
                                        RecoveryProtocol.INVENTORY.name(),
                                        DescriptorJson.object(),
                                        TIMEOUT)
                                .has("replicas");
                    });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void assertRecovered() {
        onEachShard(shard -> {
            shard.put(bytes(KEYS), bytes(KEYS));
            IntStream.rangeClosed(0, KEYS)
                    .forEach(key -> assertThat(shard.get(bytes(key)).map(KvEntry::value))
                            .contains(bytes(key)));
        });
        try (ClusterAdmin admin = admin(List.of(nodes.address(anySurvivor())))) {
            admin.typed().createShard(new ShardId("fresh"), "kv", List.of(), 2, Consensus.of("paxos"));
            for (String name : List.of("meta", "raft", "paxos", "gossip")) {
                ShardId shard = new ShardId(name);
                assertThat(admin.members(shard).roles()).as(name).hasToString("{n3=VOTER, n4=VOTER}");
                Awaitility.await()
                        .atMost(TIMEOUT)
                        .untilAsserted(() -> assertThat(admin.typed().digests(shard).values().stream()
                                        .map(digest ->
                                                digest.reply().orElseThrow().sha256())
                                        .distinct())
                                .as(name)
                                .hasSize(1));
            }
            assertThat(admin.typed().nodes()).hasSize(2);
            assertThat(admin.typed().status()).flatMap(NodeStatus::setAside).isEmpty();
            assertThat(admin.typed().status())
                    .noneMatch(status -> !status.stale().isEmpty());
        }
    }
}
