package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.Replicas;
import io.quorate.tests.cluster.SuiteEngine;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Creating and removing a shard are records of the metadata: what one leader of it began while a member was down, another one ends
 * once it is back.
 */
@Tag("integration")
class ShardRecordsTest {
    private static final ShardId META = new ShardId("meta");
    private static final ShardId SHARD = new ShardId("s1");

    @TempDir
    Path directory;

    private static Optional<JsonNode> record(ClusterAdmin admin) {
        for (JsonNode record : AdminJson.asReceived(admin.typed().shards())) {
            if (record.path("descriptor").path("shard").asString().equals(SHARD.value())) {
                return Optional.of(record);
            }
        }
        return Optional.empty();
    }

    private static TreeSet<String> done(ClusterAdmin admin) {
        TreeSet<String> done = new TreeSet<>();
        record(admin).orElseThrow().path("done").forEach(node -> done.add(node.asString()));
        return done;
    }

    private static String metadataLeader(ClusterAdmin admin) {
        return admin.typed().leader(META).node().value();
    }

    /** The metadata's leader is gone for good, as far as this is concerned: another one leads. */
    private static void changeMetadataLeader(ClusterAdmin admin, String heir) {
        String before = metadataLeader(admin);
        assertThat(heir).isNotEqualTo(before);
        admin.typed().transferLeadership(META, new NodeId(heir));
        assertThat(metadataLeader(admin)).isEqualTo(heir);
    }

    private static void append(LocalCluster nodes, String text) {
        try (QuorateClient client = nodes.client()) {
            assertThat(client.shard(SHARD).appendAndWait(Bytes.utf8(text))).isInstanceOf(Committed.class);
        }
    }

    @Test
    void whatIsBegunWhileAMemberIsDownIsEndedByTheNextLeaderOfTheMetadata() throws IOException {
        try (LocalCluster nodes = LocalCluster.embedded(directory, node -> new Ledger())) {
            nodes.startAll(3);
            try (ClusterAdmin admin = nodes.admin()) {
                admin.init(3);
                createWhileOneIsDown(nodes, admin);
                ManagedShard third = joinsWhenItIsBack(nodes, admin);
                Path group = Replicas.directory(directory.resolve("n3"), third.descriptor());
                assertThat(group).exists();
                removeWhileOneIsDown(nodes, admin);
                assertThat(group).exists();
                losesItWhenItIsBack(nodes, admin, group);
            }
        }
    }

    /** Fewer than a majority had opened it, so that it could not even serve. */
    @Test
    void aCreationThatTheLeaderOfTheMetadataLeftHalfDoneIsEndedByTheNextOne() throws IOException {
        try (LocalCluster nodes = LocalCluster.embedded(directory, node -> new Ledger())) {
            nodes.startAll(3);
            try (ClusterAdmin admin = nodes.admin()) {
                admin.init(3);
                admin.typed().transferLeadership(META, new NodeId("n1"));
                nodes.stop("n3");
                try (ClusterAdmin hasty = hasty(nodes)) {
                    assertThatThrownBy(() -> hasty.typed()
                                    .createShard(
                                            SHARD,
                                            Ledger.NAME,
                                            List.of(new NodeId("n2"), new NodeId("n3")),
                                            2,
                                            SuiteEngine.consensus()))
                            .isInstanceOf(AdminException.class);
                }
                Awaitility.await("n2 has opened it")
                        .atMost(LocalCluster.TIMEOUT)
                        .until(() -> done(admin).contains("n2"));
                assertThat(record(admin).orElseThrow().path("state").asString()).isEqualTo("CREATING");

                nodes.stop("n1");
                nodes.start("n3");

                Awaitility.await("created by another leader")
                        .atMost(LocalCluster.TIMEOUT)
                        .until(() -> record(admin)
                                .orElseThrow()
                                .path("state")
                                .asString()
                                .equals("ACTIVE"));
                assertThat(done(admin)).containsExactly("n2", "n3");
                append(nodes, "served without n1");
            }
        }
    }

    private static ClusterAdmin hasty(LocalCluster nodes) {
        return new ClusterAdmin(nodes.addresses(), Optional.empty(), Duration.ofSeconds(3), line -> {});
    }

    private static void createWhileOneIsDown(LocalCluster nodes, ClusterAdmin admin) throws IOException {
        if (metadataLeader(admin).equals("n3")) {
            changeMetadataLeader(admin, "n1");
        }
        nodes.stop("n3");
        admin.typed().createShard(SHARD, Ledger.NAME, List.of(), 3, SuiteEngine.consensus());
        Awaitility.await("a majority has founded it")
                .atMost(LocalCluster.TIMEOUT)
                .until(() -> record(admin)
                        .filter(record -> record.path("state").asString().equals("ACTIVE"))
                        .isPresent());
        assertThat(done(admin)).as("n3 was asked and did not answer").containsExactly("n1", "n2");
        append(nodes, "without n3");
        admin.typed().createShard(SHARD, Ledger.NAME, List.of(), 3, SuiteEngine.consensus());
        assertThat(done(admin)).as("asked again, it is the same shard").containsExactly("n1", "n2");
    }

    private static ManagedShard joinsWhenItIsBack(LocalCluster nodes, ClusterAdmin admin) throws IOException {
        changeMetadataLeader(admin, metadataLeader(admin).equals("n1") ? "n2" : "n1");
        String beganIt = metadataLeader(admin).equals("n1") ? "n2" : "n1";
        nodes.start("n3");
        Awaitility.await("the next leader has opened it on n3")
                .atMost(LocalCluster.TIMEOUT)
                .until(() -> done(admin).contains("n3"));
        // it counts: without the one that began it there is a majority
        nodes.stop(beganIt);
        append(nodes, "with n3");
        nodes.start(beganIt);
        ManagedShard third = nodes.shard("n3", SHARD);
        Awaitility.await("n3 has it all")
                .atMost(LocalCluster.TIMEOUT)
                .until(() -> third.status().applied().value() >= 2);
        return third;
    }

    private static void removeWhileOneIsDown(LocalCluster nodes, ClusterAdmin admin) throws IOException {
        if (metadataLeader(admin).equals("n3")) {
            changeMetadataLeader(admin, "n1");
        }
        nodes.stop("n3");
        try (ClusterAdmin hasty = hasty(nodes)) {
            assertThatThrownBy(() -> hasty.typed().removeShard(SHARD)).isInstanceOf(AdminException.class);
            assertThatThrownBy(
                            () -> hasty.typed().createShard(SHARD, Ledger.NAME, List.of(), 3, SuiteEngine.consensus()))
                    .as("its name is not free yet")
                    .isInstanceOf(AdminException.class)
                    .hasMessageContaining("being removed");
        }
        Awaitility.await("removed where it can be")
                .atMost(LocalCluster.TIMEOUT)
                .until(() -> done(admin).size() == 2);
        assertThat(done(admin)).containsExactly("n1", "n2");
        assertThat(record(admin).orElseThrow().path("state").asString()).isEqualTo("REMOVING");
    }

    private static void losesItWhenItIsBack(LocalCluster nodes, ClusterAdmin admin, Path group) throws IOException {
        changeMetadataLeader(admin, metadataLeader(admin).equals("n1") ? "n2" : "n1");
        nodes.start("n3");
        Awaitility.await("the next leader has ended it")
                .atMost(LocalCluster.TIMEOUT)
                .until(() -> record(admin).isEmpty());
        assertThat(group).doesNotExist();
        assertThat(nodes.host("n3").shards().find(SHARD)).isEmpty();
        admin.typed().createShard(SHARD, Ledger.NAME, List.of(), 3, SuiteEngine.consensus());
        assertThat(admin.typed().leader(SHARD).generation().value())
                .as("another life")
                .isEqualTo(2);
        append(nodes, "again");
    }
}
