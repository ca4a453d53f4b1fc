package io.quorate.tests.connections;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.cli.fixture.NodeStarter;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.raft.RatisSettings;
import io.quorate.tests.cluster.SuiteEngine;
import io.quorate.tests.connections.Firewall.Session;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.WriteConcern;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes and a client, whose connections all pass firewalls. */
@Tag("integration")
class SilentConnectionsTest {
    private static final ShardId SHARD = new ShardId("orders");
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final List<Firewall> firewalls = new ArrayList<>();
    private LocalCluster nodes;
    private ClusterAdmin admin;
    private QuorateClient client;

    @TempDir
    private Path directory;

    private void start(RatisSettings settings) throws Exception {
        nodes = new LocalCluster(
                        directory,
                        NodeStarter.embedded((spec, node) -> node.listen(nodes.address(spec.name() + "/behind"))
                                .raft(settings)))
                .withRealPeriods();
        for (String name : List.of("n0", "n1", "n2")) {
            Firewall firewall = new Firewall(
                    Integer.parseInt(nodes.address(name + "/behind").split(":")[1]));
            firewalls.add(firewall);
            nodes.startAt(name, firewall.address());
        }
        admin = nodes.admin();
        admin.init(3);
        admin.typed().createShard(SHARD, "kv", List.of(), 3, SuiteEngine.consensus());
        client = QuorateClient.create(ClientConfig.of(nodes.addresses().toArray(String[]::new)));
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        admin.close();
        nodes.close();
        for (Firewall firewall : firewalls) {
            firewall.close();
        }
    }

    private void writeEverywhere(int bytes) {
        Bytes put = new KvCommand.Put(Bytes.utf8("key"), Bytes.wrap(new byte[bytes])).encode();
        assertThat(client.shard(SHARD).appendAndWait(put, WriteConcern.ALL, PATIENCE))
                .isInstanceOfSatisfying(
                        AppendOutcome.Committed.class,
                        committed -> assertThat(committed.missing()).isEmpty());
    }

    private void writeUntilStreamsUseFrames() {
        for (int i = 0; i < 50; i++) {
            writeEverywhere(1);
        }
    }

    private List<Session> forget(Predicate<Session> chosen) {
        return firewalls.stream()
                .flatMap(firewall -> firewall.forget(chosen).stream())
                .toList();
    }

    private static void awaitClosed(List<Session> forgotten) {
        Awaitility.await("the end of every forgotten connection")
                .atMost(PATIENCE)
                .until(() -> forgotten.stream().allMatch(Session::isClosedByCaller));
    }

    /** Each node leads once, because a node that never led has no connections for votes and entries to lose. */
    @Test
    void everyConnectionIsReplacedAfterTheFirewallsForgetThemAll() throws Exception {
        start(RatisSettings.lan());
        for (int node = 0; node < 3; node++) {
            admin.typed().transferLeadership(SHARD, new NodeId("n" + node));
            writeUntilStreamsUseFrames();
        }

        List<Session> forgotten = forget(session -> true);

        writeEverywhere(1);
        awaitClosed(forgotten);
        admin.typed().createShard(new ShardId("later"), "kv", List.of(), 3, SuiteEngine.consensus());
    }

    /** No election comes to help. */
    @Test
    void silentFrameSocketsAreReplacedWhileGrpcWorks() throws Exception {
        start(RatisSettings.lan().withElectionTimeout(Duration.ofHours(1), Duration.ofHours(2)));
        writeUntilStreamsUseFrames();

        List<Session> forgotten = forget(Session::carriesFrames);

        assertThat(forgotten).as("the client's and two followers' sockets").hasSizeGreaterThanOrEqualTo(3);
        awaitClosed(forgotten);
        writeEverywhere(1);

        assertAClientKeepsItsConnectionsToPausedNodes();
    }

    private void assertAClientKeepsItsConnectionsToPausedNodes() {
        long lost = client.statistics().connectionsLost();
        List<CompletableFuture<Void>> pauses =
                firewalls.stream().map(Firewall::hold).toList();
        Bytes put = new KvCommand.Put(Bytes.utf8("key"), Bytes.EMPTY).encode();
        CompletableFuture<AppendOutcome> waiting = client.shard(SHARD).append(put, PATIENCE);
        Awaitility.await()
                .atMost(PATIENCE)
                .untilAsserted(() -> assertThat(
                                client.shard(SHARD).appendAndWait(put, WriteConcern.MAJORITY, Duration.ofMillis(300)))
                        .asString()
                        .contains("may be overloaded or paused"));
        pauses.forEach(pause -> pause.complete(null));

        assertThat(waiting.join()).isInstanceOf(AppendOutcome.Committed.class);
        assertThat(client.statistics().connectionsLost()).isEqualTo(lost);
    }

    /** The entry takes longer to each node than any silence may last. */
    @Test
    void aLargeEntryCrossesSlowLinksOnTheSameSockets() throws Exception {
        start(RatisSettings.lan().withElectionTimeout(Duration.ofHours(1), Duration.ofHours(2)));
        writeUntilStreamsUseFrames();
        List<Session> sockets = firewalls.stream()
                .flatMap(firewall -> firewall.open().stream())
                .filter(Session::carriesFrames)
                .toList();
        firewalls.forEach(firewall -> firewall.limit(100 << 10));

        writeEverywhere(600 << 10);

        assertThat(sockets).hasSizeGreaterThanOrEqualTo(3).noneMatch(Session::isClosedByCaller);
        firewalls.forEach(firewall -> firewall.limit(Integer.MAX_VALUE));
    }
}
