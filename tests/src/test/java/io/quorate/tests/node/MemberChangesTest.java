package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.RaftOnly;
import io.quorate.tests.cluster.SuiteEngine;
import io.quorate.topology.NodeId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes of members where something is wrong, or was left undone. */
@Tag("integration")
class MemberChangesTest {
    @TempDir
    static Path directory;

    private static LocalCluster nodes;
    private static ClusterAdmin admin;
    private static int shards;

    private ShardId shard;

    @BeforeAll
    static void start() throws IOException {
        nodes = LocalCluster.embedded(directory, node -> new Ledger());
        nodes.startAll(3);
        admin = nodes.admin();
        admin.init(3);
    }

    @BeforeEach
    void createShard() {
        shard = new ShardId("s" + ++shards);
        admin.typed().createShard(shard, Ledger.NAME, LossScenario.ids("n1 n2 n3"), 3, SuiteEngine.consensus());
    }

    @AfterAll
    static void stop() throws IOException {
        admin.close();
        nodes.close();
    }

    private ManagedShard replica(String node) {
        return nodes.shard(node, shard);
    }

    @Test
    @RaftOnly("closes the group through a Ratis client")
    void aVoterWithAProblemIsNoneOfTheMajorityThatMustRemain() throws IOException {
        admin.typed().transferLeadership(shard, new NodeId("n1"));
        ManagedShard sick = replica("n3");
        Divisions.close(sick, nodes.address("n3"));
        Awaitility.await("n3 says what is wrong")
                .atMost(LocalCluster.TIMEOUT)
                .until(() -> sick.status().health().isPresent());

        assertThatThrownBy(() -> admin.removePeer(shard, new NodeId("n2")))
                .isInstanceOfSatisfying(
                        AdminException.class, e -> assertThat(e.error()).isEqualTo("QUORUM_WOULD_BE_LOST"))
                .hasMessageContaining("2 voters, of which 1 is well, and needs 2: n3 has a problem (")
                .hasMessageContaining("closed");
        assertThat(replica("n1").status().peers()).as("nothing changed").hasSize(3);

        admin.removePeer(shard, new NodeId("n3"));
        assertThat(replica("n1").status().peers()).hasSize(2);
    }

    @Test
    void whoVotesAlreadyIsPromotedWithoutAnyEffect() {
        admin.typed().transferLeadership(shard, new NodeId("n2"));
        ManagedShard leader = replica("n2");
        long epoch = leader.status().epoch();

        admin.promotePeer(shard, new NodeId("n2"));
        admin.addPeer(shard, nodes.address("n2"), true);

        assertThat(replica("n2")).as("never closed").isSameAs(leader);
        assertThat(leader.status().leads()).isTrue();
        assertThat(leader.status().epoch()).isEqualTo(epoch);
    }

    @Test
    void aVoterIsMadeNoObserverInPassing() {
        assertThatThrownBy(() -> admin.addPeer(shard, nodes.address("n2"), false))
                .hasMessageContaining("node n2 votes in shard " + shard + "; to make it an observer, take it out");
        assertThat(replica("n1").status().peers()).allMatch(peer -> peer.role() == Role.VOTER);
    }

    @Test
    void anObserverWhoseAdditionWasBrokenOffVotesOnceItIsAddedAsAVoter() throws IOException {
        Newcomers.letIn(nodes, admin, shard, "n4", Role.OBSERVER);

        admin.addPeer(shard, nodes.address("n4"), true);

        admin.typed().transferLeadership(shard, new NodeId("n4"));
        assertThat(replica("n4").status().leads()).isTrue();
    }

    /** It would count at once, and a shard with one voter then waits for both. */
    @Test
    void anObserverThatDoesNotAnswerGetsNoVote() throws IOException {
        ShardId lone = new ShardId("lone");
        admin.typed().createShard(lone, Ledger.NAME, List.of(new NodeId("n1")), 1, SuiteEngine.consensus());
        NodeId gone = new NodeId("n5");
        admin.addPeer(lone, nodes.start("n5").address(), false);
        nodes.forget("n5");

        try (ClusterAdmin hurried =
                new ClusterAdmin(nodes.addresses(), Optional.empty(), Duration.ofSeconds(5), line -> {})) {
            assertThatThrownBy(() -> hurried.promotePeer(lone, gone)).hasMessageContaining("n5 does not answer");
        }

        ManagedShard voter = nodes.shard("n1", lone);
        assertThat(voter.status().peers())
                .filteredOn(peer -> peer.role() == Role.VOTER)
                .hasSize(1);
        admin.removePeer(lone, gone);
        admin.typed().removeNode(gone);
    }
}
