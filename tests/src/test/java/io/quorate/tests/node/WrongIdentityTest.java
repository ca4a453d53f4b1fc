package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.cluster.rpc.AdminClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.identity.DataDirectoryException;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.SuiteEngine;
import io.quorate.topology.ClusterId;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.VersionSupport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Whoever comes under a name, an address or an identity that is another's is refused by name. */
@Tag("integration")
class WrongIdentityTest {
    private static final ShardId SHARD = new ShardId("s1");

    @TempDir
    Path directory;

    private LocalCluster nodes;
    private LocalCluster others;
    private ClusterAdmin admin;
    private ClusterId cluster;

    @BeforeEach
    void foundOnTwo() throws IOException {
        nodes = LocalCluster.embedded(directory.resolve("a"), node -> new Ledger());
        others = LocalCluster.embedded(directory.resolve("b"), node -> new Ledger());
        nodes.startAll(2);
        admin = nodes.admin();
        cluster = admin.init(1);
        admin.typed().createShard(SHARD, Ledger.NAME, List.of(new NodeId("n1")), 1, SuiteEngine.consensus());
    }

    @AfterEach
    void stopAll() throws IOException {
        admin.close();
        nodes.close();
        others.close();
    }

    private static void assertRefused(String error, ThrowingCallable call, String... why) {
        assertThatThrownBy(call).isInstanceOfSatisfying(AdminException.class, refusal -> {
            assertThat(refusal.error()).as(refusal.getMessage()).isEqualTo(error);
            assertThat(refusal.getMessage()).contains(why);
        });
    }

    @Test
    void aSecondNodeOfANameIsRefusedUntilTheFirstIsRemoved() throws IOException {
        NodeId second = new NodeId("n2");
        PeerId first = nodes.node("n2").identity().peer();
        String address = others.start("n2").address();
        assertRefused(
                "NAME_TAKEN",
                () -> admin.addPeer(SHARD, address, true),
                first + " at " + nodes.address("n2"),
                address,
                "'quorate nodes remove n2'",
                "another name");
        nodes.stop("n2");
        assertRefused("NAME_TAKEN", () -> admin.addPeer(SHARD, address, true), first.toString());
        admin.typed().removeNode(second);
        admin.addPeer(SHARD, address, true);
        assertThat(admin.typed().leader(SHARD).peers()).hasSize(2);
    }

    @Test
    void anAddressOfAnotherNodeIsNamed() {
        PeerId second = nodes.node("n2").identity().peer();
        ObjectNode stranger = JsonNodeFactory.instance
                .objectNode()
                .put("peer", "n9.0000000000000009")
                .put("address", nodes.address("n2"));
        stranger.putObject("featureLevels").put("oldest", 1).put("newest", VersionSupport.FEATURE_LEVELS.newest());
        String metadata = admin.typed().leader(new ShardId("meta")).address();
        try (AdminClient raw = new AdminClient(Optional.empty())) {
            assertRefused(
                    "ADDRESS_IN_USE",
                    () -> raw.call(metadata, "nodes.register", stranger, LocalCluster.TIMEOUT),
                    nodes.address("n2") + " is that of " + second);
        }
    }

    @Test
    void aNodeOfAnotherClusterIsNotTalkedIntoThisOne() throws IOException {
        String address = others.start("n3").address();
        ClusterId other;
        try (ClusterAdmin theirs = others.admin()) {
            other = theirs.init(1);
        }
        assertThat(other).isNotEqualTo(cluster);
        assertRefused("WRONG_CLUSTER", () -> admin.addPeer(SHARD, address, true), "n3 is part of cluster " + other);
        List<String> mixed = List.of(nodes.address("n1"), address);
        try (ClusterAdmin both = new ClusterAdmin(mixed, Optional.empty(), LocalCluster.TIMEOUT, line -> {})) {
            assertRefused("WRONG_CLUSTER", () -> both.init(2), cluster.toString(), other.toString());
        }
        assertThat(others.node("n3").identity().cluster()).contains(other);
    }

    @Test
    void anImageOfADataDirectoryServesNothingWhileTheOriginalIsAlive() throws IOException {
        PeerId second = nodes.node("n2").identity().peer();
        admin.addPeer(SHARD, nodes.address("n2"), true);
        nodes.stop("n2");
        DiskImage.copy(directory.resolve("a/n2"), directory.resolve("b/n2"));
        nodes.start("n2");
        nodes.stop("n1"); // only the image's own address book says where the original is

        assertThatThrownBy(() -> others.start("n2"))
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContainingAll(
                        "another process runs as peer " + second,
                        "answers at " + nodes.address("n2"),
                        others.data(2).toString());
        assertThat(nodes.node("n2").dismissal()).isEmpty();
    }

    @Test
    void anObserverThatMovedToAnotherAddressIsGivenAVoteThere() throws IOException {
        String before = nodes.address("n2");
        admin.addPeer(SHARD, before, false);
        nodes.stop("n2");
        Files.createDirectories(directory.resolve("b"));
        Files.move(directory.resolve("a/n2"), directory.resolve("b/n2"));
        String after = others.start("n2").address();
        Awaitility.await("the move is known")
                .atMost(LocalCluster.TIMEOUT)
                .until(() -> admin.typed().leader(SHARD).peers().stream()
                        .map(Peer::address)
                        .toList()
                        .contains(after));
        admin.addPeer(SHARD, after, true);

        assertThat(admin.typed().leader(SHARD).peers().stream()
                        .map(peer -> peer.role().name()))
                .containsExactly("VOTER", "VOTER");
        assertThat(admin.typed().leader(SHARD).peers().stream()
                        .map(Peer::address)
                        .toList())
                .contains(after)
                .doesNotContain(before);
    }
}
