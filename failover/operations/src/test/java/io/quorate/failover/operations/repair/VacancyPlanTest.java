package io.quorate.failover.operations.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.failover.operations.repair.ClusterRepair.Targets;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.metadata.DeclaredVoters;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.status.Census;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.cluster.verdict.ShardCondition;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

/** The shard has voters on n1 and n2, and keeps the place of its witness on n3 for n4. */
class VacancyPlanTest {
    private static Peer peer(int node, Role role) {
        return new Peer(new PeerId(node(node), new Incarnation(7)), "127.0.0.1:700" + node, role);
    }

    private static NodeId node(int node) {
        return new NodeId("n" + node);
    }

    private static NodeStatus status(int node) {
        Peer peer = peer(node, Role.VOTER);
        ObjectNode json = DescriptorJson.object()
                .put("node", "n" + node)
                .put("peer", peer.id().toString())
                .put("address", peer.address());
        return AdminJson.read(json, NodeStatus.class);
    }

    private final Set<NodeId> full = new HashSet<>();

    private VacancyPlan plan(Targets targets, int... answering) {
        List<Peer> voters = List.of(peer(1, Role.VOTER), peer(2, Role.VOTER));
        ShardRecord record = new ShardRecord(
                        new ShardDescriptor(
                                new ClusterId(new UUID(1, 1)), new ShardId("s"), Generation.FIRST, "kv", voters),
                        ShardRecord.State.ACTIVE,
                        Set.of())
                .declaring(DeclaredVoters.NONE.vacating(3, new DeclaredVoters.Vacancy(node(3), node(4), Role.WITNESS)));
        List<ShardCondition.Member> members = voters.stream()
                .map(voter -> new ShardCondition.Member(voter, true, Optional.empty(), Optional.empty()))
                .toList();
        Census census = new Census(
                IntStream.of(answering)
                        .mapToObj(VacancyPlanTest::status)
                        .collect(Collectors.toMap(NodeStatus::address, status -> status)),
                List.of(),
                Optional.of(IntStream.rangeClosed(1, 6)
                        .mapToObj(node -> NodeRecord.of(peer(node, Role.VOTER).id(), "127.0.0.1:700" + node))
                        .toList()),
                Optional.of(List.of(record)));
        return VacancyPlan.of(
                new ShardCondition("s", Optional.of(record), List.of(), members, 3),
                census,
                targets,
                peer -> Optional.of(peer.id().node()).filter(full::contains).map(node -> node + " is full"));
    }

    @Test
    void theIntendedSuccessorGetsThePlaceInItsRole() {
        assertThat(plan(Targets.ANY, 1, 2, 3, 4, 5).target()).contains(peer(4, Role.WITNESS));
    }

    @Test
    void aSuccessorThatIsDownIsWaitedForUntilItIsLost() {
        assertThat(plan(Targets.ANY, 1, 2, 5, 6).obstacle().orElseThrow()).contains("node n4");

        Set<NodeId> lost = Set.of(node(4));
        assertThat(plan(new Targets(lost, Set.of(node(6)), Set.of()), 1, 2, 5, 6)
                        .target())
                .contains(peer(6, Role.WITNESS));
        assertThat(plan(new Targets(lost, Set.of(), Set.of(node(5))), 1, 2, 5)
                        .obstacle()
                        .orElseThrow())
                .contains("no node is free");
    }

    @Test
    void aNodeWithoutRoomIsPassedOverAndNamed() {
        Targets targets = new Targets(Set.of(node(4)), Set.of(), Set.of());
        full.add(node(5));
        assertThat(plan(targets, 1, 2, 5, 6).target()).contains(peer(6, Role.WITNESS));

        full.add(node(6));
        assertThat(plan(targets, 1, 2, 5, 6).obstacle().orElseThrow()).contains("n5 is full; n6 is full");
    }
}
