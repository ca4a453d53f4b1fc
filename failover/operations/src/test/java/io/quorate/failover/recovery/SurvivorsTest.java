package io.quorate.failover.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.failover.recovery.plan.RecoveryPlan;
import io.quorate.failover.recovery.plan.ShardRecovery.Treatment;
import io.quorate.statemachine.client.authority.ClusterFacts;
import io.quorate.statemachine.client.authority.ShardFact;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.recovery.NodeInventory;
import io.quorate.statemachine.cluster.recovery.NodeKnowledge;
import io.quorate.statemachine.cluster.recovery.RecoveryIntent;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.topology.quorum.VoterSets;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.recovery.LogExtent;
import io.quorate.wal.recovery.SurvivingReplica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Sets of nodes are written as digits. */
class SurvivorsTest {
    private static final ClusterId CLUSTER = new ClusterId(new UUID(1, 1));
    private static final long RECOVERED = 1_000_001;

    private static Peer peer(int node) {
        return new Peer(PeerId.parse("n" + node + ".000000000000000" + node), "host:" + node, Role.VOTER);
    }

    private static List<Peer> peers(String nodes) {
        return nodes.chars().mapToObj(digit -> peer(digit - '0')).toList();
    }

    private static Set<PeerId> ids(String nodes) {
        return peers(nodes).stream().map(Peer::id).collect(Collectors.toSet());
    }

    private static ShardDescriptor shard(String name, long generation, String members) {
        return new ShardDescriptor(CLUSTER, new ShardId(name), new Generation(generation), "kv", peers(members));
    }

    /** Builds the report of a node that has just restarted. */
    private static final class Node {
        private final Peer self;
        private final List<SurvivingReplica> replicas = new ArrayList<>();
        private final Map<ShardId, ShardFact> facts = new HashMap<>();
        private final Set<ShardId> damaged = new HashSet<>();
        private List<Peer> book = List.of();
        private String members = "";
        private String removed = "";
        private String fenced = "";
        private RecoveryIntent intent = new RecoveryIntent(List.of(), List.of(), false);

        Node(int number) {
            self = peer(number);
        }

        Node serves(String name, String voters) {
            replicas.add(new SurvivingReplica(
                    self.id(),
                    shard(name, 1, voters),
                    true,
                    peers(voters),
                    Optional.of(VoterSets.of(ids(voters))),
                    new LogExtent(0, 5, 1, 5),
                    5,
                    new Lsn(5),
                    List.of()));
            return this;
        }

        Node knows(String name, long generation, String voters) {
            facts.put(
                    new ShardId(name),
                    ShardFact.of(
                            new Generation(generation),
                            ShardFact.Stage.ACTIVE,
                            1,
                            ids(voters).stream().collect(Collectors.toMap(id -> id, id -> 0L))));
            return this;
        }

        NodeReport report() {
            NodeKnowledge knowledge = new NodeKnowledge(
                    book,
                    ids(removed),
                    ClusterFacts.decided(Generation.FIRST, facts, Set.of()),
                    List.of(),
                    Duration.ofSeconds(3));
            NodeInventory inventory = new NodeInventory(
                    replicas, Map.of(), NodeInventory.Records.NONE, ids(fenced), Set.of(), intent, knowledge, damaged);
            return new NodeReport(
                    self.id(),
                    self.address(),
                    AdminJson.read(AdminJson.write(inventory), NodeInventory.class),
                    peers(members));
        }
    }

    private static Survivors survivors(Node... nodes) {
        return new Survivors(CLUSTER, Stream.of(nodes).map(Node::report).toList());
    }

    private static RecoveryPlan plan(String lost, Node... nodes) {
        return survivors(nodes).plan(ids(lost).stream().map(PeerId::node).collect(Collectors.toSet()));
    }

    @Test
    void aNodeThatOnlyTheBookTheMembershipListOrTheFactsNameMustBeAccountedFor() {
        Node node = new Node(1).serves("meta", "123").knows("meta", 1, "1236");
        node.book = peers("4");
        node.members = "5";

        assertThat(survivors(node).candidates(node.report().contacts())).contains("host:4", "host:5");
        assertThatThrownBy(() -> plan("23", node)).hasMessageContainingAll("no answer from [n4.", "n5.", "n6.");
        assertThat(plan("23456", node).lost()).isEqualTo(ids("23456"));
        assertThat(survivors(node).settling()).isEqualTo(Duration.ofSeconds(3));
    }

    @Test
    void removedNodesAndEarlierIncarnationsAreNotMissed() {
        Node node = new Node(1).serves("meta", "123");
        node.members = "4";
        node.removed = "4";
        node.book = List.of(new Peer(PeerId.parse("n1.0000000000000009"), "host:1", Role.VOTER));

        assertThat(plan("23", node).lost()).isEqualTo(ids("23"));
        assertThatThrownBy(() -> plan("123", node)).hasMessageContaining("n1 is not lost");
    }

    @Test
    void metadataWithAMajorityOverrulesTheBook() {
        Node node = new Node(1).serves("meta", "1").serves("orders", "12");
        node.book = peers("4");

        assertThat(plan("2", node).lost()).isEqualTo(ids("2"));
        assertThat(survivors(node).settling()).isZero();
    }

    @Test
    void lostMetadataBeginsAboveEveryKnownGenerationAndLostShardsAreNamed() {
        RecoveryPlan plan = plan(
                "1",
                new Node(2).serves("orders", "2"),
                new Node(3).knows("meta", RECOVERED, "1").knows("gone", 1, "1"));

        assertThat(plan.shards().get(0).shard()).isEqualTo(shard("meta", 2_000_001, "23"));
        assertThat(Survivors.losesMetadata(plan)).isTrue();
        assertThat(plan.shards())
                .extracting(shard -> shard.name() + " " + shard.treatment())
                .containsExactly("meta REBUILD", "gone NO_SURVIVOR", "orders NONE");
    }

    @Test
    void anInterruptedRebuildKeepsItsGenerationUnlessItsSourceIsLost() {
        Node node = new Node(3).knows("meta", 1, "1");
        node.fenced = "1";
        node.intent = new RecoveryIntent(peers("23"), List.of(shard("meta", RECOVERED, "23")), true);

        RecoveryPlan resumed = plan("1", new Node(2), node);
        assertThat(resumed.shards().get(0).shard()).isEqualTo(shard("meta", RECOVERED, "23"));
        assertThat(Survivors.losesMetadata(resumed)).isTrue();
        assertThat(plan("12", node).shards().get(0).shard()).isEqualTo(shard("meta", 2_000_001, "3"));
    }

    @Test
    void aGenerationThatOnlyTheFactsNameIsNotUsedAgain() {
        RecoveryPlan plan = plan("2", new Node(1).serves("meta", "12").knows("meta", RECOVERED, "2"));

        assertThat(plan.shards().get(0).shard()).isEqualTo(shard("meta", 2_000_001, "1"));
        assertThat(Survivors.losesMetadata(plan)).isFalse();
    }

    @Test
    void aLostNodeCannotFenceASurvivor() {
        Node survivor = new Node(1).serves("meta", "123");
        Node lost = new Node(2).serves("meta", "123");
        survivor.fenced = "23";
        lost.fenced = "124";

        assertThat(plan("23", survivor, lost).lost()).isEqualTo(ids("23"));
        assertThatThrownBy(() -> plan("13", survivor, lost)).hasMessageContaining("n1 is not lost");
        assertThatThrownBy(() -> plan("13", lost)).hasMessageContaining("give the address of a survivor");
        lost.fenced = "13";
        assertThatThrownBy(() -> plan("23", survivor, lost))
                .hasMessageContaining("each been recovered without the other");
    }

    @Test
    void aShardWithADamagedSurvivorIsToBeSalvagedAndNotRemoved() {
        Node node = new Node(1).serves("meta", "123").knows("orders", 1, "123");
        assertThat(plan("23", node).shards(Treatment.NO_SURVIVOR)).hasSize(1);

        node.damaged.add(new ShardId("orders"));

        assertThat(plan("23", node).shards(Treatment.NO_SURVIVOR)).isEmpty();
        assertThat(plan("23", node).shards(Treatment.DAMAGED).get(0).warnings())
                .singleElement()
                .asString()
                .contains("quorate salvage rebuild orders")
                .doesNotContain("remove");
    }
}
