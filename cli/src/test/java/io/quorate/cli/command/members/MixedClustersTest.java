package io.quorate.cli.command.members;

import static io.quorate.cli.command.CommandRun.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.rpc.AdminClient;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ClusterId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.ObjectNode;

/** Two clusters that both have a shard {@code s}, whose key {@code who} names the cluster. */
@Tag("integration")
class MixedClustersTest {
    private static final ShardId SHARD = new ShardId("s");
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    private static Path directory;

    private static LocalCluster a;
    private static LocalCluster b;
    private static ClusterId idOfA;
    private static ClusterId idOfB;

    @BeforeAll
    static void start() throws IOException {
        a = LocalCluster.daemons(directory.resolve("a"));
        a.start(1);
        idOfA = bootstrap(a.address(1), "a");
        b = LocalCluster.daemons(directory.resolve("b"));
        b.start(1);
        idOfB = bootstrap(b.address(1), "b");
    }

    private static ClusterId bootstrap(String address, String name) {
        String id = run("init --server " + address).out().strip().substring("cluster ".length());
        run("shards create s --replicas 1 --server " + address);
        run("kv put s who " + name + " --server " + address);
        return ClusterId.parse(id);
    }

    @AfterAll
    static void stop() throws IOException {
        a.close();
        b.close();
    }

    private static LocalCluster startStranger(String name, String address) throws IOException {
        LocalCluster stranger = LocalCluster.daemons(directory);
        stranger.startAt(name, address);
        bootstrap(address, name);
        return stranger;
    }

    private static ClientConfig config(String... seeds) {
        return ClientConfig.of(seeds).withTimeout(TIMEOUT);
    }

    private static String who(QuorateClient client) {
        return KvClient.of(client.shard(SHARD))
                .get(Bytes.utf8("who"))
                .orElseThrow()
                .value()
                .utf8();
    }

    private static void assertWrongCluster(ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        AdminException.class, e -> assertThat(e.error()).isEqualTo("WRONG_CLUSTER"));
    }

    @Test
    void commandsRefuseAMixAndNameBothClusters() {
        String both = " --server " + a.address(1) + "," + b.address(1);
        for (String line : List.of("kv get s who", "kv put s who x", "shards remove s --yes", "status", "nodes list")) {
            CommandRun refused = CommandRun.of((line + both).split(" "));

            assertThat(refused.status()).as(line).isEqualTo(ExitCode.REFUSED.status());
            assertThat(refused.err()).contains(idOfA + " at " + a.address(1), idOfB + " at " + b.address(1));
        }
        assertThat(run("kv get s who --server " + b.address(1)).out().strip()).isEqualTo("b");
    }

    @Test
    void aJavaClientRefusesAMixAndNamesBothClusters() {
        try (QuorateClient client = QuorateClient.create(config(a.address(1), b.address(1)))) {
            assertThatThrownBy(() -> who(client))
                    .isInstanceOf(ReadUnavailableException.class)
                    .hasMessageContainingAll(idOfA.toString(), idOfB.toString());
            assertThat(client.shard(new ShardId("other")).appendAndWait(Bytes.utf8("x")))
                    .isInstanceOfSatisfying(
                            AppendOutcome.Rejected.class,
                            rejected -> assertThat(rejected.reason()).isEqualTo(RejectReason.WRONG_IDENTITY));
        }
    }

    @Test
    void anExplicitClusterIsPickedOutOfAMix() {
        try (QuorateClient client =
                        QuorateClient.create(config(a.address(1), b.address(1)).withCluster(idOfB));
                ClusterAdmin admin = ClusterAdmin.of(a.address(1), b.address(1)).bindTo(idOfB)) {
            assertThat(who(client)).isEqualTo("b");
            assertThat(admin.find(SHARD).cluster()).isEqualTo(idOfB);
        }
    }

    @Test
    void aSeedThatNeverAnswersDoesNotStopAClient() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                QuorateClient client =
                        QuorateClient.create(config("127.0.0.1:" + silent.getLocalPort(), a.address(1)))) {
            assertThat(who(client)).isEqualTo("a");
            assertThat(client.cluster()).contains(idOfA);
        }
    }

    @Test
    void aNodeRefusesToDeleteItsShardForAnotherCluster() {
        try (ClusterAdmin admin = ClusterAdmin.of(a.address(1));
                AdminClient raw = new AdminClient(Optional.empty())) {
            ObjectNode shardOfA =
                    AdminJson.write(admin.typed().leader(SHARD).descriptor().orElseThrow());

            assertWrongCluster(() -> raw.call(b.address(1), "shard.close", shardOfA, TIMEOUT));
        }
        assertThat(b.replicas("s")).hasSize(1);
    }

    @Test
    void clientsDoNotFollowTheirOnlyAddressIntoAnotherCluster() throws IOException {
        try (LocalCluster first = LocalCluster.daemons(directory.resolve("c"));
                QuorateClient client = QuorateClient.create(config(first.address(1)));
                ClusterAdmin admin = ClusterAdmin.of(first.address(1))) {
            first.start(1);
            ClusterId id = bootstrap(first.address(1), "c");
            assertThat(who(client)).isEqualTo("c");
            assertThat(admin.find(SHARD).cluster()).isEqualTo(id);
            first.stop(1);

            try (LocalCluster stranger = startStranger("d", first.address(1))) {
                assertThatThrownBy(() -> who(client)).hasMessageContaining("not to cluster " + id);
                assertWrongCluster(() -> admin.typed().removeShard(SHARD));
                assertThat(stranger.host("d").shards().find(SHARD)).isPresent();
            }
        }
    }

    @Test
    void aForeignNodeAtAMembersAddressIsReportedAndNotUsed() throws IOException {
        a.start(2);
        run("peers add s " + a.address(2) + " --observer --server " + a.address(1));
        a.stop(2);

        try (LocalCluster stranger = startStranger("e", a.address(2))) {
            String server = " --server " + a.address(1);
            assertThat(CommandRun.of(("status" + server).split(" ")).out())
                    .contains(
                            "cluster " + idOfA + ": degraded", "n2 at " + a.address(2) + " is part of another cluster");
            assertThat(run("kv get s who" + server).out().strip()).isEqualTo("a");

            run("peers remove s n2" + server);
            assertThat(stranger.host("e").shards().find(SHARD)).isPresent();
        }
    }
}
