package io.quorate.topology.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.topology.layout.Redundancy;
import io.quorate.topology.plan.Topology.Shard;
import io.quorate.topology.route.HashRing;
import io.quorate.topology.route.Route;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PlanTest {
    private static final Optional<String> KV = Optional.of("kv");
    private static final ShardId ORDERS = new ShardId("orders");
    private static final Map<NodeId, String> ZONES =
            Map.of(node(1), "east/a", node(2), "east/b", node(3), "west/a", node(4), "", node(5), "west/b");

    private static NodeId node(int number) {
        return new NodeId("n" + number);
    }

    private static Shard shard(int... voters) {
        return shard(Map.of(), voters);
    }

    private static Shard shard(Map<NodeId, Role> others, int... voters) {
        Map<NodeId, Role> members = new TreeMap<>(others);
        for (int voter : voters) {
            members.put(node(voter), Role.VOTER);
        }
        return new Shard(
                KV,
                false,
                voters.length + Collections.frequency(others.values(), Role.WITNESS),
                members,
                Optional.empty());
    }

    private static Topology with(Shard orders) {
        return new Topology(ZONES, Map.of(ORDERS, orders), Map.of());
    }

    private static List<String> plan(Topology now, Topology wanted) {
        return Plan.steps(now, wanted, Set.of()).stream().map(Step::toString).toList();
    }

    @Test
    void whatIsThereTakesNoSteps() {
        Topology there = with(shard(1, 2, 3));
        assertThat(plan(there, there)).isEmpty();
        assertThat(plan(there, new Topology(Map.of(), Map.of(), Map.of()))).isEmpty();
        assertThat(plan(there, with(new Shard(KV, false, 3, Map.of(), Optional.empty()))))
                .as("three, wherever")
                .isEmpty();
        Optional<Redundancy> wide = Optional.of(Redundancy.parse("raid6:4+2"));
        Topology demoted = with(new Shard(KV, true, 1, Map.of(node(1), Role.VOTER), wide));
        assertThat(plan(demoted, demoted))
                .as("what is shown of a shard that became a standby, and of nodes that have gone since")
                .isEmpty();
    }

    @Test
    void aWitnessComesBeforeVotersLeaveAndChangesItsRoleInNoStep() {
        Topology pair = with(shard(Map.of(node(3), Role.WITNESS), 1, 2));
        assertThat(plan(new Topology(ZONES, Map.of(), Map.of()), pair))
                .containsExactly(
                        "create shard orders (kv) with copies on [n1, n2]",
                        "node n3 becomes a witness of shard orders");
        assertThat(plan(pair, with(shard(Map.of(node(4), Role.WITNESS), 1, 5))))
                .containsExactly(
                        "node n5 becomes a voter of shard orders",
                        "node n2 leaves shard orders",
                        "node n3 leaves shard orders",
                        "node n4 becomes a witness of shard orders");
        assertThat(plan(with(shard(1, 2, 4)), pair))
                .containsExactly("node n3 becomes a witness of shard orders", "node n4 leaves shard orders");
        assertThatThrownBy(() -> plan(pair, with(shard(1, 2, 3)))).hasMessageContaining("be no longer the witness");
        assertThatThrownBy(() -> plan(with(shard(1, 2, 3)), pair)).hasMessageContaining("become the witness");
    }

    @Test
    void membersAreAddedBeforeOthersLeave() {
        assertThat(plan(with(shard(1, 2, 3)), with(shard(Map.of(node(5), Role.OBSERVER), 1, 2, 4))))
                .containsExactly(
                        "node n4 becomes a voter of shard orders",
                        "node n5 becomes an observer of shard orders",
                        "node n3 leaves shard orders");
        assertThat(plan(with(shard(Map.of(node(4), Role.OBSERVER), 1, 2)), with(shard(1, 2, 4))))
                .containsExactly("node n4 becomes a voter of shard orders");
    }

    @Test
    void whoDoesNotAnswerLeavesFirst() {
        assertThat(Plan.steps(with(shard(1, 2, 3)), with(shard(1)), Set.of(node(3))))
                .containsExactly(new Step.Remove(ORDERS, node(3)), new Step.Remove(ORDERS, node(2)));
        Topology pair = with(shard(Map.of(node(3), Role.WITNESS), 1, 2));
        assertThat(Plan.steps(pair, with(shard(4, 5)), Set.of(node(2))))
                .containsExactly(
                        new Step.Add(ORDERS, node(4), Role.VOTER),
                        new Step.Add(ORDERS, node(5), Role.VOTER),
                        new Step.Remove(ORDERS, node(2)),
                        new Step.Remove(ORDERS, node(1)),
                        new Step.Remove(ORDERS, node(3)));
        assertThat(Plan.steps(with(shard(1, 2, 4)), pair, Set.of(node(4))))
                .as("a witness is let in only beside voters that have all")
                .containsExactly(new Step.Remove(ORDERS, node(4)), new Step.Add(ORDERS, node(3), Role.WITNESS));
    }

    private static Optional<Route> ring(String... shards) {
        return Optional.of(new HashRing(Stream.of(shards).map(ShardId::new).toList()));
    }

    private static Topology routed(Map<String, Optional<Route>> routes) {
        return new Topology(
                ZONES, Stream.of("a", "b", "c").collect(Collectors.toMap(ShardId::new, name -> shard(1))), routes);
    }

    @Test
    void aShardLosesAllOfItsKeysOrNoneAndThoseOfAllRoutes() {
        assertThatThrownBy(() -> plan(routed(Map.of("r", ring("a"))), routed(Map.of("r", ring("a", "b")))))
                .hasMessageContaining("a would lose some of its keys and keep others");
        Topology shared = routed(Map.of("r", ring("a"), "s", ring("a")));
        assertThatThrownBy(() -> plan(shared, routed(Map.of("r", ring("b", "c")))))
                .hasMessageContaining("route s sends keys to it as well");
        assertThat(plan(shared, routed(Map.of("r", ring("b", "c"), "s", ring("b")))))
                .hasSize(2);
    }

    @Test
    void aNewClusterIsMadeInTheOrderInWhichOneThingNeedsTheOther() {
        Shard striped = new Shard(KV, false, 3, Map.of(), Optional.of(Redundancy.parse("raid5:4+1")));
        Optional<Route> ring = Optional.of(new HashRing(List.of(ORDERS)));
        Topology now = new Topology(ZONES, Map.of(), Map.of());
        assertThat(plan(now, new Topology(Map.of(node(4), "west/a"), Map.of(ORDERS, striped), Map.of("o", ring))))
                .containsExactly(
                        "node n4 is in zone west/a",
                        "create shard orders (kv) with 3 copies",
                        "cold log of shard orders moves to stripes as raid5:4+1",
                        "route o goes to [orders]");
        assertThat(plan(
                        new Topology(ZONES, Map.of(ORDERS, striped), Map.of("o", ring)),
                        new Topology(
                                Map.of(),
                                Map.of(ORDERS, shard(1, 2, 3)),
                                Map.of("o", Optional.empty(), "p", Optional.empty()))))
                .as("what is not said of it stays")
                .contains("route o is no more")
                .noneMatch(step -> step.contains("route p") || step.contains("stripes"));
    }

    @Test
    void whatCannotBeHadIsRefusedWithWhatToDo() {
        Topology now = with(shard(1, 2, 3));
        assertThatThrownBy(() -> Plan.steps(now, with(shard(1, 2, 9)), Set.of()))
                .hasMessageContaining("no node n9");
        assertThatThrownBy(() -> Plan.steps(
                        now, with(new Shard(Optional.of("log"), false, 3, Map.of(), Optional.empty())), Set.of()))
                .hasMessageContaining("name a new shard for log");
        Optional<Redundancy> mirrored = Optional.of(Redundancy.parse("raid1:2"));
        assertThatThrownBy(() -> Plan.steps(now, with(new Shard(KV, true, 3, Map.of(), mirrored)), Set.of()))
                .hasMessageContaining("is a standby");
        ShardId more = new ShardId("more");
        Shard wide6 = new Shard(Optional.empty(), false, 6, Map.of(), Optional.empty());
        assertThatThrownBy(() -> Plan.steps(now, new Topology(Map.of(), Map.of(more, wide6), Map.of()), Set.of()))
                .hasMessageContaining("6 voters, and the cluster has 5 nodes");
        assertThatThrownBy(() -> Plan.steps(now, with(new Shard(KV, false, 5, Map.of(), Optional.empty())), Set.of()))
                .hasMessageContaining("name the nodes");
        assertThatThrownBy(() -> Plan.steps(now, with(shard(Map.of(node(3), Role.OBSERVER), 1, 2)), Set.of()))
                .hasMessageContaining("take it out first");
        Redundancy wide = Redundancy.parse("raid6:4+2");
        assertThatThrownBy(() -> Plan.steps(now, with(new Shard(KV, false, 3, Map.of(), Optional.of(wide))), Set.of()))
                .hasMessageContaining("needs 6 nodes, and the cluster has 5");
        Optional<Route> nowhere = Optional.of(new HashRing(List.of(new ShardId("x"))));
        assertThatThrownBy(() -> Plan.steps(now, new Topology(Map.of(), Map.of(), Map.of("r", nowhere)), Set.of()))
                .hasMessageContaining("route r names shard x");
    }

    @Test
    void whatAShardWouldNotSurviveIsSaid() {
        assertThat(Weaknesses.of(shard(1, 2, 3), ZONES))
                .containsExactly("datacentre east must not be lost: 2 of 3 voters are in it");
        assertThat(Weaknesses.of(shard(1, 2, 3), Map.of())).isEmpty();
        assertThat(Weaknesses.of(shard(1, 4), ZONES))
                .containsExactly("no node may be lost: of two voters both are needed");
        assertThat(Weaknesses.of(shard(1), ZONES)).containsExactly("no node may be lost: only one votes");
        assertThat(Weaknesses.of(shard(1, 2, 3, 5), ZONES))
                .containsExactly(
                        "4 voters survive no more losses than 3, and each write waits for one more",
                        "datacentre east must not be lost: 2 of 4 voters are in it",
                        "datacentre west must not be lost: 2 of 4 voters are in it");
    }

    private static Shard striped(int voters, String redundancy) {
        return new Shard(KV, false, voters, Map.of(), Optional.of(Redundancy.parse(redundancy)));
    }

    private static Topology inZones(String... zones) {
        Map<NodeId, String> nodes = new TreeMap<>();
        for (String zone : zones) {
            nodes.put(node(nodes.size() + 1), zone);
        }
        return new Topology(nodes, Map.of(), Map.of());
    }

    @Test
    void votersThatSurviveLessThanTheStripesAreSaid() {
        Topology cluster = new Topology(Map.of(), Map.of(new ShardId("meta"), shard(1, 2, 3)), Map.of());
        assertThat(Weaknesses.of(striped(4, "raid6:4+2"), cluster))
                .containsExactly(
                        "raid6:4+2 survives the loss of 2, its voters of 1: 5 voters are needed",
                        "raid6:4+2 survives the loss of 2, the metadata shard's voters of 1: 5 voters are needed");
        assertThat(Weaknesses.of(striped(3, "raid5:4+1"), cluster)).isEmpty();
    }

    @Test
    void aPlaceWithMoreChunksThanMayBeLostIsSaid() {
        Shard wide = striped(5, "raid6:4+2");
        assertThat(Weaknesses.of(wide, inZones("a", "a", "a", "b", "b", "c")))
                .containsExactly("zone a must not be lost: 3 of 6 chunks of raid6:4+2 may be in it");
        assertThat(Weaknesses.of(wide, inZones("a", "a", "a", "b", "b", "c", "c")))
                .isEmpty();
        assertThat(Weaknesses.of(wide, inZones("", "", "", "", "", ""))).isEmpty();
        assertThat(Weaknesses.of(striped(3, "raid10:2x2"), inZones("a", "a", "b", "b")))
                .as("copies lie apart")
                .isEmpty();
        assertThat(Weaknesses.of(striped(3, "raid5:2+1"), inZones("x/a", "x/b", "y/a", "y/b")))
                .containsExactly(
                        "datacentre x must not be lost: 2 of 3 chunks of raid5:2+1 may be in it",
                        "datacentre y must not be lost: 2 of 3 chunks of raid5:2+1 may be in it");
    }

    @Test
    void aShardIsCreatedWithItsEngineAndKeepsIt() {
        Topology raft = with(shard(1, 2, 3));
        Topology paxos = withEngine(Consensus.of("paxos"));
        assertThat(plan(new Topology(ZONES, Map.of(), Map.of()), paxos))
                .containsExactly("create shard orders (kv, paxos) with copies on [n1, n2, n3]");
        assertThat(plan(paxos, paxos)).isEmpty();
        assertThat(plan(paxos, raft)).as("a file that names no engine").isEmpty();
        assertThat(plan(raft, withEngine(Consensus.RAFT))).isEmpty();
        assertThatThrownBy(() -> plan(raft, paxos)).hasMessageContaining("has consensus engine raft");
        assertThatThrownBy(() -> plan(paxos, withEngine(Consensus.RAFT)))
                .hasMessageContaining("has consensus engine paxos");
        assertThatThrownBy(() -> plan(paxos, withEngine(Consensus.of("paxos").with(Consensus.CODING, "2"))))
                .hasMessageContaining("name a new shard for paxos {coding=2}");
    }

    private static Topology withEngine(Consensus engine) {
        return with(new Shard(KV, false, 3, shard(1, 2, 3).members(), Optional.empty(), Optional.of(engine)));
    }
}
