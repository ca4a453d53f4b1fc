package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.logapp.LogApplication;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.ClusterTopology;
import io.quorate.statemachine.node.ShardMembers;
import io.quorate.statemachine.service.AdminException;
import io.quorate.tests.cluster.SuiteEngine;
import io.quorate.topology.NodeId;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.topology.plan.Plan;
import io.quorate.topology.plan.Step;
import io.quorate.topology.plan.Topology;
import io.quorate.wal.log.Membership;
import io.quorate.wal.log.MembershipException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two callers change the members of one shard. The second acts from a callback of the first, so each interleaving is exact. */
@Tag("integration")
class ConcurrentMemberChangesTest {
    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");
    private static final NodeId N3 = new NodeId("n3");

    @TempDir
    private static Path directory;

    private static LocalCluster nodes;
    private static ClusterAdmin admin;

    @BeforeAll
    static void start() throws IOException {
        nodes = LocalCluster.embedded(directory, name -> new LogApplication());
        nodes.startAll(3);
        admin = nodes.admin();
        admin.init(1);
    }

    @AfterAll
    static void stop() throws IOException {
        admin.close();
        nodes.close();
    }

    private static ShardId create(String name, NodeId... voters) {
        ShardId shard = new ShardId(name);
        admin.typed().createShard(shard, KvApplication.NAME, List.of(voters), voters.length, SuiteEngine.consensus());
        return shard;
    }

    private static List<Step> plan(ClusterTopology.Look seen, ShardId shard, NodeId one, NodeId other) {
        Topology.Shard form = new Topology.Shard(
                Optional.empty(), false, 2, Map.of(one, Role.VOTER, other, Role.VOTER), Optional.empty());
        return Plan.steps(seen.topology(), new Topology(Map.of(), Map.of(shard, form), Map.of()), Set.of());
    }

    /** A caller that lets the rival act once, when it first reports a line with this text. */
    private static ClusterAdmin interruptedAt(String text, Runnable rival) {
        AtomicBoolean done = new AtomicBoolean();
        return new ClusterAdmin(nodes.addresses(), Optional.empty(), LocalCluster.TIMEOUT, line -> {
            if (line.contains(text) && done.compareAndSet(false, true)) {
                rival.run();
            }
        });
    }

    private static void assertChanged(ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        AdminException.class,
                        e -> assertThat(e.error()).as(e.getMessage()).isEqualTo(ShardMembers.CHANGED));
    }

    @Test
    void twoPlansForTheSameMembersDoNotLeaveOneCopy() {
        ShardId shard = create("plans", N1, N2, N3);
        ClusterTopology topology = admin.topology();
        ClusterTopology.Look seen = topology.look();

        assertChanged(() -> topology.apply(
                seen,
                plan(seen, shard, N1, N2),
                step -> topology.apply(seen, plan(seen, shard, N1, N3), rivalStep -> {})));

        assertThat(admin.members(shard).roles()).containsOnlyKeys(N1, N3);
    }

    @Test
    void aPlanStopsIfTheMembersChangeBetweenItsSteps() {
        ShardId shard = create("steps", N1, N2);
        ClusterTopology.Look seen = admin.topology().look();

        assertChanged(() -> admin.topology().apply(seen, plan(seen, shard, N1, N3), step -> {
            if (step instanceof Step.Remove) {
                admin.removePeer(shard, N3);
            }
        }));

        assertThat(admin.members(shard).roles()).containsOnlyKeys(N1, N2);
    }

    @Test
    void aPlanNoticesThatItsShardWasCreatedElsewhere() {
        ShardId shard = new ShardId("raced");
        ClusterTopology.Look seen = admin.topology().look();
        // A plan creates Raft shards, so the rival does too: only the members differ.
        Runnable rival = () -> admin.typed().createShard(shard, KvApplication.NAME, List.of(N3), 1);

        assertChanged(() -> admin.topology().apply(seen, plan(seen, shard, N1, N2), step -> rival.run()));
    }

    @Test
    void aRunningAdditionDoesNotReadmitAPeerThatWasRemoved() {
        ShardId shard = create("readmit", N1);
        // The first half of a removal: the peer is out, and its replica is not deleted yet.
        Runnable removal = () -> membership(shard)
                .remove(nodes.node("n2").identity().peer(), LocalCluster.TIMEOUT)
                .join();
        admin.addPeer(shard, nodes.address("n2"), Role.OBSERVER);

        try (ClusterAdmin adding = interruptedAt("n2 has applied", removal)) {
            assertChanged(() -> adding.addPeer(shard, nodes.address("n2"), Role.VOTER));
        }

        assertThat(admin.members(shard).roles()).containsOnlyKeys(N1);
    }

    @Test
    void aRemovalKeepsTheDataOfAPeerThatWasAddedMeanwhile() {
        ShardId shard = create("kept", N1);

        try (ClusterAdmin removing =
                interruptedAt("is no member", () -> admin.addPeer(shard, nodes.address("n2"), Role.VOTER))) {
            assertChanged(() -> removing.removePeer(shard, N2));
        }

        assertThat(nodes.host("n2").shards().find(shard)).isPresent();
    }

    @Test
    void additionsOfDifferentNodesWithoutAnExpectationBothSucceed() {
        ShardId shard = create("both", N1);

        try (ClusterAdmin adding =
                interruptedAt("receives the shard", () -> admin.addPeer(shard, nodes.address("n3"), Role.OBSERVER))) {
            adding.addPeer(shard, nodes.address("n2"), Role.VOTER);
        }

        assertThat(admin.members(shard).roles()).isEqualTo(Map.of(N1, Role.VOTER, N2, Role.VOTER, N3, Role.OBSERVER));
    }

    @Test
    void conditionalChangesChainCanBeRepeatedAndRefuseAStaleExpectation() {
        ShardMembers first = admin.members(create("chain", N1));

        ShardMembers second = admin.addPeer(first, nodes.address("n2"), Role.VOTER);
        assertThat(admin.addPeer(first, nodes.address("n2"), Role.VOTER)).isEqualTo(second);
        assertChanged(() -> admin.addPeer(first, nodes.address("n3"), Role.VOTER));
        assertChanged(() -> admin.removePeer(first, N1));

        ShardMembers third = admin.removePeer(second, N1);
        assertThat(admin.removePeer(second, N1)).isEqualTo(third).isEqualTo(admin.members(first.shard()));
        assertThat(third.roles()).containsOnlyKeys(N2);
    }

    @Test
    void anExpectationDoesNotHoldForAShardThatWasCreatedAgain() {
        ShardMembers old = admin.members(create("again", N1, N2));
        admin.typed().removeShard(old.shard());
        create("again", N1, N2);

        assertChanged(() -> admin.removePeer(old, N2));
    }

    @Test
    void theLeaderItselfRefusesAStaleExpectation() {
        ShardId shard = create("leader", N1);
        ShardMembers stale = admin.addPeer(admin.members(shard), nodes.address("n2"), Role.OBSERVER);
        ShardMembers current = admin.addPeer(stale, nodes.address("n3"), Role.OBSERVER);
        PeerId second = stale.on(N2).orElseThrow().id();

        for (ThrowingCallable change : List.<ThrowingCallable>of(
                () -> membership(shard)
                        .remove(second, stale.peers(), LocalCluster.TIMEOUT)
                        .join(),
                () -> membership(shard)
                        .put(stale.on(N2).orElseThrow().withRole(Role.VOTER), stale.peers(), LocalCluster.TIMEOUT)
                        .join())) {
            assertThatThrownBy(change)
                    .cause()
                    .isInstanceOfSatisfying(
                            MembershipException.class,
                            e -> assertThat(e.fate()).isEqualTo(MembershipException.Fate.MEMBERS_CHANGED));
        }
        assertThat(admin.members(shard)).isEqualTo(current);
    }

    private static Membership membership(ShardId shard) {
        return nodes.shard("n1", shard).membership();
    }
}
