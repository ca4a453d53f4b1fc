package io.quorate.tests.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.local.NodeProcesses;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.logapp.LogCommand;
import io.quorate.tests.cluster.SqliteRows;
import io.quorate.topology.Consensus;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** SQLite databases that never sync keep each acknowledged row, once, through kills and power losses. Both engines run side by side. */
@Tag("chaos")
class SqliteCrashTest {
    private static final int ROUNDS = Integer.getInteger("chaos.rounds", 6);
    private static final List<ShardId> SHARDS = List.of(new ShardId("raft"), new ShardId("paxos"));
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration PATIENCE = Duration.ofSeconds(300);

    @TempDir
    Path work;

    private final Map<ShardId, Set<String>> acknowledged = new HashMap<>();

    @Test
    void acknowledgedRowsSurviveKills() throws Exception {
        try (ChaosCluster cluster = ChaosCluster.start(
                Report.begin("sqlite-kill", 0).directory().resolve("nodes"), SqliteNode::insteadOf)) {
            create(cluster);
            for (int round = 0; round < ROUNDS; round++) {
                List<Integer> victims = round % 3 == 2
                        ? List.of(1, 2, 3)
                        : List.of(NodeProcesses.number(cluster.admin()
                                .typed()
                                .leader(SHARDS.get(round % 3))
                                .self()
                                .node()
                                .value()));
                underLoad(cluster, round, true, () -> victims.forEach(cluster.nodes()::kill));
                for (int victim : victims) {
                    cluster.nodes().restart(victim);
                }
                audit(cluster);
            }
        }
    }

    /** {@link ClusterPowerLossTest} explains why answers that come after a cut do not count. */
    @ParameterizedTest
    @ValueSource(strings = {"xfs", "ext4"})
    void acknowledgedRowsSurviveThatAllNodesLosePower(String fileSystem) throws Exception {
        Path nodes = Report.begin("sqlite-power-" + fileSystem, 0).directory().resolve("nodes");
        try (PoweredCluster powered =
                PoweredCluster.start(work, nodes, fileSystem, Role.VOTER, SqliteNode::insteadOf)) {
            create(powered.cluster());
            for (int round = 0; round < ROUNDS; round++) {
                boolean killFirst = round % 2 == 1;
                List<Runnable> steps = killFirst
                        ? List.of(powered::kill, powered::cutPower)
                        : List.of(powered::cutPower, powered::kill);
                underLoad(powered.cluster(), round, killFirst, () -> steps.forEach(Runnable::run));
                powered.restorePower();
                powered.restart(UnaryOperator.identity());
                audit(powered.cluster());
            }
        }
    }

    private void create(ChaosCluster cluster) {
        for (ShardId shard : SHARDS) {
            cluster.admin()
                    .typed()
                    .createShard(shard, SqliteRows.NAME, List.of(), ChaosCluster.NODES, Consensus.of(shard.value()));
            acknowledged.put(shard, new HashSet<>());
        }
    }

    private void underLoad(ChaosCluster cluster, int round, boolean lateAnswersCount, Runnable fault) throws Exception {
        Map<ShardId, LogClient> loads = new HashMap<>();
        try (QuorateClient client = cluster.client(TIMEOUT)) {
            SHARDS.forEach(
                    shard -> loads.put(shard, new LogClient(client.shard(shard), "r" + round, TIMEOUT, 1000, 32, 0)));
            loads.values().forEach(LogClient::start);
            Runnable count = () -> loads.forEach((shard, load) ->
                    acknowledged.get(shard).addAll(load.answers().acknowledged().keySet()));
            await().atMost(PATIENCE)
                    .until(() -> loads.values().stream()
                            .allMatch(load -> load.answers().acknowledged().size() >= 1000));
            count.run();
            fault.run();
            for (LogClient load : loads.values()) {
                load.stop();
            }
            if (lateAnswersCount) {
                count.run();
            }
        } finally {
            loads.values().forEach(LogClient::close);
        }
    }

    private void audit(ChaosCluster cluster) {
        for (ShardId shard : SHARDS) {
            cluster.awaitEqualReplicas(shard);
            for (String address : cluster.addresses()) {
                List<String> rows = SqliteRows.decode(cluster.admin().queryNode(address, shard, Bytes.EMPTY, Lsn.ZERO));
                Set<String> distinct = Set.copyOf(rows);
                assertThat(rows.size() - distinct.size())
                        .as("duplicates of %s at %s", shard, address)
                        .isZero();
                assertThat(acknowledged.get(shard).stream().filter(row -> !distinct.contains(asSent(row))))
                        .as("lost rows of %s at %s", shard, address)
                        .isEmpty();
            }
        }
    }

    /** {@link LogClient} wraps each text in a command, which the table stores whole. */
    private static String asSent(String text) {
        return LogCommand.append(Bytes.utf8(text)).encode().utf8();
    }
}
