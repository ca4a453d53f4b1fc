package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.cluster.protocol.AdminReplies.Upgrade;
import io.quorate.statemachine.cluster.rpc.AdminClient;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.cluster.status.ReportedFinding;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.service.AdminService;
import io.quorate.tests.cluster.SuiteEngine;
import io.quorate.tests.cluster.VersionedCounter;
import io.quorate.tests.cluster.VersionedCounter.Build;
import io.quorate.tests.kit.Stamps;
import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.VersionSupport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** What an operator sees of versions: with whole nodes of different builds. */
@Tag("integration")
class UpgradeTest {
    private static final ShardId META = new ShardId("meta");

    @TempDir
    Path directory;

    private final Map<String, Build> builds = new ConcurrentHashMap<>();

    private static int applyVersion(ClusterAdmin admin, ShardId shard) {
        return admin.typed().leader(shard).versions().orElseThrow().applyVersion();
    }

    private static void append(LocalCluster nodes, ShardId shard) {
        append(nodes, shard, "text");
    }

    private static void append(LocalCluster nodes, ShardId shard, String command) {
        try (QuorateClient client = nodes.client()) {
            assertThat(client.shard(shard).appendAndWait(Bytes.utf8(command))).isInstanceOf(Committed.class);
        }
    }

    private static void awaitRows(LocalCluster nodes, ShardId shard, String rows) {
        try (QuorateClient client = nodes.client()) {
            Awaitility.await()
                    .atMost(LocalCluster.TIMEOUT)
                    .untilAsserted(() -> assertThat(client.shard(shard)
                                    .queryAndWait(Bytes.EMPTY)
                                    .value()
                                    .utf8())
                            .isEqualTo(rows));
        }
    }

    private static void awaitMigrationFindings(ClusterAdmin admin, String... codes) {
        Awaitility.await()
                .atMost(LocalCluster.TIMEOUT)
                .untilAsserted(() -> assertThat(admin.typed().status())
                        .flatExtracting(NodeStatus::findings)
                        .extracting(ReportedFinding::code)
                        .filteredOn(code -> code.startsWith("migration_"))
                        .containsExactly(codes));
    }

    private static void assertMayPass(LocalCluster nodes, ShardId shard, String why) {
        try (ClusterAdmin hurried =
                new ClusterAdmin(nodes.addresses(), Optional.empty(), Duration.ofSeconds(5), line -> {})) {
            assertThatThrownBy(() -> hurried.typed().upgradeShard(shard, OptionalInt.empty(), false))
                    .isInstanceOfSatisfying(
                            AdminException.class,
                            e -> assertThat(e.kind().mayPass()).isTrue())
                    .hasMessageContaining(why);
        }
    }

    @Test
    void anUpgradeWaitsForAMemberThatDoesNotAnswerAndItsMigrationOutlastsTheLeader() throws IOException {
        ShardId shard = new ShardId("early");
        Map<String, Integer> versions = new ConcurrentHashMap<>(Map.of("n1", 2, "n2", 2, "n3", 1));
        try (LocalCluster nodes = LocalCluster.embedded(directory, node -> new Stamps(versions.get(node)))) {
            nodes.startAll(3);
            try (ClusterAdmin admin = nodes.admin()) {
                admin.init(3);
                admin.typed().createShard(shard, Stamps.NAME, List.of(), 3, SuiteEngine.consensus());
                nodes.stop("n3");
                List.of("a", "b", "c", "hold", "x", "y", "z").forEach(key -> append(nodes, shard, key));
                assertMayPass(nodes, shard, "not raised to");

                CompletableFuture<Upgrade> waiting = CompletableFuture.supplyAsync(
                        () -> admin.typed().upgradeShard(shard, OptionalInt.empty(), false));
                versions.put("n3", 2);
                nodes.start("n3");
                waiting.join();

                assertThat(applyVersion(admin, shard)).isEqualTo(2);
                awaitRows(nodes, shard, "a=12 b=12 c=12 hold=1 x=1 y=1 z=1");
                awaitMigrationFindings(admin, "migration_running");
                nodes.stop(admin.typed().leader(shard).node().value());
                append(nodes, shard, "-hold");
                awaitRows(nodes, shard, "a=12 b=12 c=12 x=12 y=12 z=12");
                awaitMigrationFindings(admin);
            }
        }
    }

    @Test
    void aShardBeginsWithWhatAllMembersHaveAndIsUpgradedOnceAllHaveMore() throws IOException {
        ShardId shard = new ShardId("early");
        try (LocalCluster nodes =
                LocalCluster.embedded(directory, node -> new VersionedCounter(builds.getOrDefault(node, Build.OLD)))) {
            builds.put("n1", Build.NEW);
            nodes.startAll(2);
            try (ClusterAdmin admin = nodes.admin()) {
                admin.init(2);
                admin.typed().createShard(shard, VersionedCounter.NAME, List.of(), 2, SuiteEngine.consensus());
                assertThat(applyVersion(admin, shard)).isEqualTo(1);
                append(nodes, shard);
                Upgrade dry = admin.typed().upgradeShard(shard, OptionalInt.of(2), true);
                assertThat(dry.objections())
                        .singleElement()
                        .satisfies(why -> assertThat(why).startsWith("n2."));
                assertThatThrownBy(() -> admin.typed().upgradeShard(shard, OptionalInt.of(2), false))
                        .isInstanceOfSatisfying(AdminException.class, refusal -> {
                            assertThat(refusal.error()).isEqualTo("REFUSED");
                            assertThat(refusal.getMessage()).contains("n2.", "supports apply versions 1, not 2");
                        });

                nodes.stop("n2");
                builds.put("n2", Build.NEW);
                nodes.start("n2");
                Upgrade raised = Awaitility.await("upgraded")
                        .atMost(LocalCluster.TIMEOUT)
                        .ignoreException(AdminException.class)
                        .until(
                                () -> admin.typed().upgradeShard(shard, OptionalInt.empty(), false),
                                answer -> answer.wanted().applyVersion() == 2);
                assertThat(raised.objections()).isEmpty();
                assertThat(applyVersion(admin, shard)).isEqualTo(2);
                append(nodes, shard);

                ShardId late = new ShardId("late");
                admin.typed().createShard(late, VersionedCounter.NAME, List.of(), 2, SuiteEngine.consensus());
                Awaitility.await("the new shard at the newest version")
                        .atMost(LocalCluster.TIMEOUT)
                        .until(() -> {
                            admin.typed().upgradeShard(late, OptionalInt.empty(), false);
                            return applyVersion(admin, late) == 2;
                        });
                append(nodes, late);
            }
        }
    }

    /** Found when a new shard refused striped files: a majority had a leader before the third member had opened it. */
    @Test
    void aShardBeginsWithTheNewestVersionAlthoughAMemberIsLate() throws IOException {
        ShardId shard = new ShardId("waited");
        try (LocalCluster nodes = LocalCluster.embedded(directory, node -> new VersionedCounter(Build.NEW))) {
            nodes.startAll(3);
            Consumer<String> lateMember = line -> {
                if (line.contains("waits for members")) {
                    startAndAwait(nodes, "n3", shard);
                }
            };
            try (ClusterAdmin admin =
                    new ClusterAdmin(nodes.addresses(), Optional.empty(), LocalCluster.TIMEOUT, lateMember)) {
                admin.init(3);
                nodes.stop("n3");
                admin.typed()
                        .createShard(
                                shard,
                                VersionedCounter.NAME,
                                List.of(new NodeId("n1"), new NodeId("n2"), new NodeId("n3")),
                                3,
                                SuiteEngine.consensus());
                assertThat(applyVersion(admin, shard)).isEqualTo(2);
            }
        }
    }

    @Test
    void aShardThatWasCreatedWithoutAMemberGetsTheVersionsOfThatTimeOnceItIsBack() throws IOException {
        ShardId mixed = new ShardId("mixed");
        ShardId fresh = new ShardId("fresh");
        try (LocalCluster nodes =
                LocalCluster.embedded(directory, node -> new VersionedCounter(builds.getOrDefault(node, Build.NEW)))) {
            builds.put("n2", Build.OLD);
            nodes.startAll(3);
            try (ClusterAdmin admin = nodes.admin()) {
                admin.init(3);
                nodes.stop("n3");
                admin.typed().createShard(mixed, VersionedCounter.NAME, List.of(), 3, SuiteEngine.consensus());
                builds.remove("n2");
                nodes.stop("n2");
                nodes.start("n2");
                admin.typed().createShard(fresh, VersionedCounter.NAME, List.of(), 3, SuiteEngine.consensus());
                assertThat(admin.typed().surveyVersions(fresh).versions()).isEqualTo(LogVersions.FIRST);

                nodes.start("n3");

                int level = VersionSupport.FEATURE_LEVELS.newest();
                Awaitility.await()
                        .atMost(LocalCluster.TIMEOUT)
                        .untilAsserted(() -> assertThat(List.of(mixed, fresh))
                                .extracting(shard ->
                                        admin.typed().surveyVersions(shard).versions())
                                .containsExactly(new LogVersions(level, 1), new LogVersions(level, 2)));
            }
        }
    }

    private static void startAndAwait(LocalCluster nodes, String node, ShardId shard) {
        assertThatCode(() -> nodes.start(node)).doesNotThrowAnyException();
        try (ClusterAdmin admin = nodes.admin()) {
            Awaitility.await(node + " answers for the shard")
                    .atMost(LocalCluster.TIMEOUT)
                    .until(() -> admin.typed()
                            .upgradeShard(shard, OptionalInt.of(2), true)
                            .objections()
                            .isEmpty());
        }
    }

    /** A node that holds no copy of the metadata is part of the cluster, too. */
    @Test
    void theClusterIsRaisedOnceEveryNodeHasTheFeatureLevel() throws IOException {
        AdminService old = new AdminService((operation, json, principal) ->
                CompletableFuture.completedFuture(Bytes.utf8("{\"featureLevels\":{\"oldest\":1,\"newest\":13},"
                        + "\"node\":\"n9\",\"peer\":\"n9.0000000000000009\",\"address\":\"127.0.0.1:9\"}")));
        Server stranger = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(old)
                .build()
                .start();
        ShardId early = new ShardId("early");
        try (LocalCluster nodes = LocalCluster.embedded(directory, node -> new Stamps(2));
                AdminClient client = new AdminClient(Optional.empty())) {
            String address = nodes.start("n1").address();
            try (ClusterAdmin admin = nodes.admin()) {
                FirstReleaseInit.run(address);
                admin.init(1); // a repetition raises nothing
                admin.typed().createShard(early, Stamps.NAME, List.of(), 1);
                append(nodes, early, "a");
                assertMigrationWaitsForTheLevel(nodes, early);
                assertThatThrownBy(() ->
                                admin.typed().createShard(new ShardId("odd"), "kv", List.of(), 1, Consensus.of("solo")))
                        .hasMessageContainingAll("'solo' needs feature level 7", "quorate shards upgrade meta");
                ObjectNode creation = JsonNodeFactory.instance
                        .objectNode()
                        .put("shard", "odd")
                        .put("application", "kv")
                        .put("consensus", "solo");
                assertThatThrownBy(() -> client.call(address, "shards.create", creation, LocalCluster.TIMEOUT))
                        .hasMessageContaining("'solo' needs feature level 7");
                ObjectNode registration = JsonNodeFactory.instance
                        .objectNode()
                        .put("peer", "n9.0000000000000009")
                        .put("address", "127.0.0.1:" + stranger.getPort());
                registration.putObject("featureLevels").put("oldest", 1).put("newest", 13);
                client.call(address, "nodes.register", registration, LocalCluster.TIMEOUT);

                assertThat(admin.typed()
                                .upgradeShard(META, OptionalInt.empty(), true)
                                .objections())
                        .singleElement()
                        .satisfies(why -> assertThat(why).contains("node n9 has feature levels 1"));
                assertThatThrownBy(() -> admin.typed().upgradeShard(META, OptionalInt.empty(), false))
                        .hasMessageContaining("node n9 has feature levels 1");
                stranger.shutdownNow();
                assertMayPass(nodes, META, "quorate nodes remove n9");
                assertThat(featureLevel(admin)).isEqualTo(1);

                admin.typed().removeNode(new NodeId("n9"));
                admin.typed().upgradeShard(META, OptionalInt.empty(), false);

                assertThat(featureLevel(admin)).isEqualTo(VersionSupport.FEATURE_LEVELS.newest());
                admin.typed().upgradeShard(early, OptionalInt.empty(), false);
                awaitRows(nodes, early, "a=22");
                assertThatThrownBy(() -> client.call(
                                address,
                                "nodes.register",
                                registration.put("peer", "n8.0000000000000008"),
                                LocalCluster.TIMEOUT))
                        .isInstanceOfSatisfying(
                                AdminException.class,
                                refusal -> assertThat(refusal.error()).isEqualTo("FEATURE_LEVEL"))
                        .hasMessageContainingAll("n8 has feature levels 1", "the cluster is at " + featureLevel(admin));
            }
        } finally {
            stranger.shutdownNow();
        }
    }

    private static void assertMigrationWaitsForTheLevel(LocalCluster nodes, ShardId shard) {
        List<String> progress = new ArrayList<>();
        try (ClusterAdmin admin =
                new ClusterAdmin(nodes.addresses(), Optional.empty(), LocalCluster.TIMEOUT, progress::add)) {
            assertThat(admin.typed()
                            .upgradeShard(shard, OptionalInt.empty(), false)
                            .wanted())
                    .isEqualTo(new LogVersions(VersionSupport.OWNERSHIP, 2));
            assertThat(progress).anyMatch(line -> line.contains("begins only at feature level 11"));
            awaitMigrationFindings(admin, "migration_waiting");
        }
    }

    private static int featureLevel(ClusterAdmin admin) {
        return admin.typed().leader(META).versions().orElseThrow().featureLevel();
    }
}
