package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.logapp.LogApplication;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.ShardMembers;
import io.quorate.statemachine.service.AdminException;
import io.quorate.tests.cluster.SuiteEngine;
import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Replaces single members. A caller is interrupted from its progress callback, so each point of interruption is exact. */
@Tag("integration")
class PeerReplacementTest {
    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");
    private static final NodeId N3 = new NodeId("n3");
    private static final NodeId N4 = new NodeId("n4");
    private static final List<Consensus> ENGINES = List.of(Consensus.RAFT, SuiteEngine.PAXOS, Consensus.GOSSIP);

    @TempDir
    private static Path directory;

    private static LocalCluster nodes;
    private static ClusterAdmin admin;

    @BeforeAll
    static void start() throws IOException {
        nodes = LocalCluster.embedded(directory, name -> new LogApplication());
        nodes.startAll(4);
        admin = nodes.admin();
        admin.init(1);
    }

    @AfterAll
    static void stop() throws IOException {
        admin.close();
        nodes.close();
    }

    private static ShardId create(String name, Consensus engine, NodeId... voters) {
        ShardId shard = new ShardId(name + "-" + engine.engine());
        admin.typed().createShard(shard, KvApplication.NAME, List.of(voters), voters.length, engine);
        return shard;
    }

    private static List<ShardId> createWithExtraNode(String name) throws IOException {
        admin.addNode(nodes.start(name).address());
        return ENGINES.stream()
                .map(engine -> create(name, engine, N1, N2, new NodeId(name)))
                .toList();
    }

    private static void interruptAt(String text, ShardId shard, NodeId old, String newcomer) {
        try (ClusterAdmin caller = new ClusterAdmin(nodes.addresses(), Optional.empty(), LocalCluster.TIMEOUT, line -> {
            if (line.contains(text)) {
                throw new CancellationException(line);
            }
        })) {
            assertThatThrownBy(() -> caller.replacePeer(shard, old, nodes.address(newcomer)))
                    .isInstanceOf(CancellationException.class);
        }
    }

    private static void assertVoters(ShardId shard, NodeId... voters) {
        await().atMost(LocalCluster.TIMEOUT)
                .untilAsserted(() -> assertThat(admin.members(shard).roles())
                        .containsOnlyKeys(voters)
                        .doesNotContainValue(Role.OBSERVER));
    }

    private static void assertFails(String error, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        AdminException.class,
                        e -> assertThat(e.error()).as(e.getMessage()).isEqualTo(error));
    }

    @Test
    void aHealthyLeaderLeavesOnlyAfterTheNewcomerVotes() {
        for (Consensus engine : ENGINES) {
            ShardId shard = create("alive", engine, N3);
            ShardMembers before = admin.members(shard);

            interruptAt("completing", shard, N3, "n4");
            assertVoters(shard, N3, N4);
            ShardMembers after = admin.replacePeer(shard, N3, nodes.address("n4"));

            assertVoters(shard, N4);
            assertThat(nodes.host("n3").shards().find(shard)).isEmpty();
            assertThat(admin.replacePeer(before, N3, nodes.address("n4")))
                    .isEqualTo(after)
                    .isEqualTo(admin.members(shard));
        }
    }

    @Test
    void aDeadVoterLeavesAfterTheNewcomerHasCaughtUpAndBeforeItVotes() throws IOException {
        NodeId dead = new NodeId("dead");
        List<ShardId> shards = createWithExtraNode("dead");
        nodes.forget("dead");

        for (ShardId shard : shards.subList(0, 2)) {
            interruptAt("receives the shard", shard, dead, "n4");
            interruptAt("leaves shard", shard, dead, "n4");
            assertThat(admin.members(shard).roles()).containsKey(dead).containsEntry(N4, Role.OBSERVER);
            interruptAt("takes the place", shard, dead, "n4");
            assertThat(admin.members(shard).roles()).doesNotContainKey(dead).containsEntry(N4, Role.OBSERVER);
        }
        for (ShardId shard : shards) {
            interruptAt("completing", shard, dead, "n4");
            admin.replacePeer(shard, dead, nodes.address("n4"));
            assertVoters(shard, N1, N2, N4);
        }
        assertThat(admin.typed().removeNode(dead).isRegistered()).isFalse();
    }

    @Test
    void aWipedNodeReplacesItsEarlierIncarnation() throws IOException {
        NodeId wiped = new NodeId("wiped");
        List<ShardId> shards = createWithExtraNode("wiped");
        nodes.stop("wiped");
        Files.move(directory.resolve("wiped"), directory.resolve("lost"));
        String address = nodes.start("wiped").address();

        for (ShardId shard : shards) {
            interruptAt("receives the shard", shard, wiped, "wiped");
            admin.replacePeer(shard, wiped, address);
            assertVoters(shard, N1, N2, wiped);
            assertThat(admin.members(shard).on(wiped).map(Peer::id))
                    .contains(nodes.node("wiped").identity().peer());
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"WITNESS", "OBSERVER"})
    void theNewcomerInheritsTheRole(Role role) {
        ShardId shard = create(role.name().toLowerCase(Locale.ROOT), Consensus.RAFT, N1, N2);
        admin.addPeer(shard, nodes.address("n3"), role);

        interruptAt("takes the place", shard, N3, "n4");
        interruptAt("completing", shard, N3, "n4");
        admin.replacePeer(shard, N3, nodes.address("n4"));

        assertThat(admin.members(shard).roles()).isEqualTo(Map.of(N1, Role.VOTER, N2, Role.VOTER, N4, role));
    }

    @Test
    void aStaleOrMistakenRequestChangesNothing() {
        for (Consensus engine : List.of(Consensus.RAFT, Consensus.GOSSIP)) {
            ShardId shard = create("refused", engine, N1);
            ShardMembers stale = admin.members(shard);
            admin.addPeer(shard, nodes.address("n2"), Role.VOTER);

            assertFails(ShardMembers.CHANGED, () -> admin.replacePeer(stale, N1, nodes.address("n4")));
            assertFails("REFUSED", () -> admin.replacePeer(shard, N1, nodes.address("n2")));
            assertFails("UNKNOWN_PEER", () -> admin.replacePeer(shard, N3, nodes.address("n4")));

            assertVoters(shard, N1, N2);
        }
    }
}
