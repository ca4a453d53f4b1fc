package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.rpc.AdminClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.TypedAdmin;
import io.quorate.statemachine.service.AdminException;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.SuiteEngine;
import io.quorate.topology.NodeId;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import io.quorate.wal.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** A node is removed from the cluster for good, once no shard has it, and is told so if it comes back. */
@Tag("integration")
class NodeRemovalTest {
    private static final ShardId META = new ShardId("meta");
    private static final ShardId SHARD = new ShardId("s1");
    private static final NodeId THIRD = new NodeId("n3");
    private static final NodeId FOURTH = new NodeId("n4");

    @TempDir
    Path directory;

    private LocalCluster nodes;
    private List<String> seeds;
    private ClusterAdmin admin;

    @BeforeEach
    void foundOnThree() throws IOException {
        nodes = LocalCluster.embedded(directory, node -> new Ledger());
        nodes.startAll(3);
        seeds = nodes.addresses();
        admin = admin(LocalCluster.TIMEOUT);
        admin.init(3);
        admin.typed().createShard(SHARD, Ledger.NAME, List.of(), 3, SuiteEngine.consensus());
    }

    @AfterEach
    void stopAll() throws IOException {
        admin.close();
        nodes.close();
    }

    private ClusterAdmin admin(Duration patience) {
        return new ClusterAdmin(seeds, Optional.empty(), patience, line -> {});
    }

    private static void assertRefused(String error, ThrowingCallable call, String... why) {
        assertThatThrownBy(call).isInstanceOfSatisfying(AdminException.class, refusal -> {
            assertThat(refusal.error()).as(refusal.getMessage()).isEqualTo(error);
            assertThat(refusal.getMessage()).contains(why);
        });
    }

    private Set<String> listed() {
        Set<String> names = new TreeSet<>();
        admin.typed().nodes().forEach(node -> names.add(node.peer().node().value()));
        return names;
    }

    private String awaitDismissed(String node) {
        Awaitility.await(node + " learns that it was removed")
                .atMost(LocalCluster.TIMEOUT)
                .until(() -> nodes.node(node).dismissal().isPresent());
        assertThat(nodes.node(node).host()).isEmpty();
        return nodes.node(node).dismissal().orElseThrow();
    }

    @Test
    void aDeadNodeIsRemovedOnceNoShardHasItAndNobodyAsksItAnyMore() throws IOException {
        admin.addPeer(SHARD, nodes.start("n4").address(), true);
        nodes.stop("n4");
        assertRefused(
                "STILL_MEMBER", () -> admin.typed().removeNode(FOURTH), "shard s1;", "'quorate peers remove s1 n4'");
        assertThat(listed()).containsExactly("n1", "n2", "n3", "n4");
        admin.removePeer(SHARD, FOURTH);

        admin.typed().removeNode(FOURTH);
        admin.typed().removeNode(FOURTH);

        assertThat(listed()).containsExactly("n1", "n2", "n3");
        try (ClusterAdmin fresh = admin(LocalCluster.TIMEOUT)) {
            TypedAdmin.Look look = fresh.typed().look();
            assertThat(look.nodes()).hasSize(3);
            assertThat(look.silent()).isEmpty();
        }
        assertRefused("UNKNOWN_NODE", () -> admin.typed().removeNode(new NodeId("n77")), "no node n77", "n1, n2, n3");
        assertRefused(
                "UNKNOWN_NODE",
                () -> admin.typed()
                        .createShard(new ShardId("s2"), Ledger.NAME, List.of(FOURTH), 1, SuiteEngine.consensus()),
                "n4");
    }

    @Test
    void aRemovedNodeThatComesBackServesNothingAndSaysHowToJoinAgain() throws IOException {
        String address = nodes.start("n4").address();
        admin.addPeer(SHARD, address, true);
        PeerId before = nodes.node("n4").identity().peer();
        nodes.stop("n4");
        admin.removePeer(SHARD, FOURTH);
        admin.typed().removeNode(FOURTH);

        nodes.start("n4");
        assertThat(awaitDismissed("n4")).contains(before + " was removed", "empty its data directory", "peers add");
        try (AdminClient raw = new AdminClient(Optional.empty())) {
            JsonNode status = Awaitility.await("its operators are told")
                    .atMost(LocalCluster.TIMEOUT)
                    .ignoreException(AdminException.class) // its port changes hands
                    .until(
                            () -> raw.call(
                                    address, "status", JsonNodeFactory.instance.objectNode(), LocalCluster.TIMEOUT),
                            answer -> answer.has("dismissed"));
            assertThat(status.path("dismissed").asString()).contains(before + " was removed");
            assertThat(status.path("shards")).isEmpty();
        }
        assertRefused("DISMISSED", () -> admin.addPeer(SHARD, address, true), before + " was removed");
        nodes.stop("n4");
        nodes.start("n4");
        // before it has asked, the metadata refuses it
        assertThatThrownBy(() -> admin.addPeer(SHARD, address, true)).hasMessageContaining(before + " was removed");
        assertThat(listed()).doesNotContain("n4");

        nodes.stop("n4");
        DurableFiles.deleteTree(directory.resolve("n4"));
        nodes.start("n4");
        admin.addPeer(SHARD, address, true);
        assertThat(nodes.node("n4").identity().peer()).isNotEqualTo(before);
        assertThat(listed()).contains("n4");
    }

    @Test
    void aNodeThatIsAliveIsRemovedOnlyWhereItServesNothingAndIsToldAtOnce() throws IOException {
        admin.addPeer(SHARD, nodes.start("n4").address(), true);
        PeerId peer = nodes.node("n4").identity().peer();
        admin.removePeer(SHARD, FOURTH);
        // what a member keeps that was removed while it was down
        nodes.host("n4").join(nodes.shard("n1", SHARD).descriptor());
        assertRefused(
                "ALIVE", () -> admin.typed().removeNode(FOURTH), "still serves s1", "quorate peers remove SHARD n4");

        admin.removePeer(SHARD, FOURTH);
        admin.typed().removeNode(FOURTH);

        assertThat(awaitDismissed("n4")).contains("was removed");
        assertNotNotedAsAMember(peer, nodes.address("n4"));
    }

    @Test
    void whoWasLetInUnknownToTheMetadataIsAMemberAllTheSame() throws IOException {
        Newcomers.letIn(nodes, admin, SHARD, "n4");
        admin.removePeer(new ShardId("other"), FOURTH);
        assertRefused("STILL_MEMBER", () -> admin.typed().removeNode(FOURTH), "'quorate peers remove s1 n4'");
        admin.removePeer(SHARD, FOURTH);
        admin.typed().removeNode(FOURTH);
        assertThat(listed()).doesNotContain("n4");
    }

    private void assertNotNotedAsAMember(PeerId peer, String address) {
        JsonNode leader = AdminJson.asReceived(admin.typed().leader(SHARD));
        ObjectNode members = JsonNodeFactory.instance.objectNode();
        members.put("shard", SHARD.value())
                .put("generation", leader.path("generation").asLong());
        members.set("peers", leader.path("peers"));
        members.withArray("/peers")
                .addObject()
                .put("id", peer.toString())
                .put("address", address)
                .put("role", "VOTER");
        String metadata = admin.typed().leader(META).address();
        try (AdminClient raw = new AdminClient(Optional.empty())) {
            assertRefused(
                    "REMOVED_NODE",
                    () -> raw.call(metadata, "shards.members", members, LocalCluster.TIMEOUT),
                    "'quorate peers remove s1 NODE'",
                    peer + " was removed");
        }
    }

    @Test
    void aShardIsRemovedWithoutTheNodeThatNeverComesBack() throws IOException {
        List<String> said = new ArrayList<>();
        nodes.stop("n3");
        try (ClusterAdmin hasty =
                new ClusterAdmin(seeds.subList(0, 2), Optional.empty(), Duration.ofSeconds(6), said::add)) {
            assertRefused(
                    "REMOVING",
                    () -> hasty.typed().removeShard(SHARD),
                    "n3 still must delete it",
                    "'quorate nodes remove NODE'");
        }
        assertRefused(
                "STILL_MEMBER", () -> admin.typed().removeNode(THIRD), "shard meta;", "'quorate peers remove meta n3'");
        admin.removePeer(META, THIRD);

        admin.typed().removeNode(THIRD);
        admin.typed().removeShard(SHARD);

        assertThat(admin.typed().shards()).hasSize(1);
        assertThat(listed()).containsExactly("n1", "n2");
        nodes.start("n3");
        assertThat(awaitDismissed("n3")).contains("was removed from the cluster", "quorate salvage list");
    }
}
