package io.quorate.statemachine.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.cluster.admin.EntrySkipping;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.metadata.SkipRecord;
import io.quorate.statemachine.cluster.rpc.AdminClient;
import io.quorate.statemachine.cluster.rpc.AdminProtocol;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.service.AdminService;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.VersionSupport;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

/** Nodes that answer as they are told to, with a leader that changes when a test says so. */
class MemberChangesTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final ShardId SHARD = new ShardId("orders");
    private static final ClusterId CLUSTER = new ClusterId(UUID.randomUUID());
    private static final long COMMITTED = 500_000;
    private static final List<String> NODES = List.of("n1", "n2", "n3");

    private final List<Server> servers = new ArrayList<>();
    private final List<Peer> peers = new ArrayList<>();
    /** What each transfer comes to, in order: who leads then, and how it is answered. */
    private final Queue<Supplier<ObjectNode>> transfers = new ArrayDeque<>();

    /** What transfers were asked for. */
    private final List<String> heirs = new CopyOnWriteArrayList<>();

    /** Which nodes were asked to take it out. */
    private final List<String> removals = new ArrayList<>();

    /** What the next changes of members come to, in order; later ones succeed. */
    private final Queue<Runnable> outcomes = new ArrayDeque<>();

    /** Which nodes were told to delete their replica. */
    private final List<String> deletions = new ArrayList<>();

    /** What nodes say otherwise than that they are well, by their names. */
    private final Map<String, Consumer<ObjectNode>> troubles = new ConcurrentHashMap<>();

    /** What other operations are answered with. */
    private final Map<String, ObjectNode> answers = new HashMap<>();

    /** What has been asked of any node that changes members, and how far n3 was then. */
    private final List<String> admissions = new ArrayList<>();

    private String leader = "n1";
    private ClusterCalls calls;

    @BeforeEach
    void serve() throws IOException {
        for (String node : NODES) {
            serve(node);
        }
        calls = new ClusterCalls(
                peers.stream().map(Peer::address).toList(), Optional.empty(), PATIENCE, PATIENCE, line -> {});
    }

    private void serve(String node) throws IOException {
        Server server = NettyServerBuilder.forPort(0)
                .addService(new AdminService((operation, json, principal) -> {
                    if (operation.equals("leader.transfer")) {
                        heirs.add(json.utf8());
                    }
                    return CompletableFuture.completedFuture(Bytes.utf8("" + answer(node, operation, json.utf8())));
                }))
                .build()
                .start();
        servers.add(server);
        PeerId id = new PeerId(new NodeId(node), new Incarnation(1));
        peers.add(new Peer(id, "127.0.0.1:" + server.getPort(), Role.VOTER));
    }

    @AfterEach
    void stop() {
        calls.close();
        servers.forEach(Server::shutdownNow);
    }

    private synchronized ObjectNode answer(String node, String operation, String arguments) {
        return switch (operation) {
            case "status" -> status(node);
            case "leader.transfer" ->
                transfers.remove().get().put("leader", idOf(leader).toString());
            case "peer.remove" -> {
                if (arguments.contains(new Incarnation(1).toString())) { // else it names nobody
                    removals.add(node);
                }
                Optional.ofNullable(outcomes.poll()).ifPresent(Runnable::run);
                peers.removeIf(peer -> arguments.contains("\"peer\":\"" + peer.id() + "\""));
                yield DescriptorJson.object().put("removed", idOf(node).toString());
            }
            case "shard.close" -> {
                deletions.add(node);
                yield DescriptorJson.object().put("removed", SHARD.value());
            }
            case "peer.put" -> {
                admissions.add("n3 at " + status("n3").at("/shards/0/appliedIndex"));
                Optional.ofNullable(outcomes.poll()).ifPresent(Runnable::run);
                peers.set(2, peers.get(2).withRole(Role.VOTER));
                yield AdminJson.write(peers.get(2));
            }
            case "hello", "cluster.join" ->
                status(node).set("featureLevels", AdminJson.write(VersionSupport.FEATURE_LEVELS));
            case "shard.open" -> DescriptorJson.object().put("opened", SHARD.value());
            case "nodes.register" -> AdminJson.<ObjectNode>write(NodeRecord.of(idOf(node), "127.0.0.1:1"));
            case "shards.members" ->
                AdminJson.write(new ShardRecord(
                        new ShardDescriptor(CLUSTER, SHARD, Generation.FIRST, "kv", peers),
                        ShardRecord.State.ACTIVE,
                        Set.of()));
            default -> answers.getOrDefault(operation, DescriptorJson.object());
        };
    }

    private static PeerId idOf(String node) {
        return new PeerId(new NodeId(node), new Incarnation(1));
    }

    private ObjectNode status(String node) {
        ObjectNode status = DescriptorJson.object()
                .put("cluster", CLUSTER.toString())
                .put("node", node)
                .put("peer", idOf(node).toString())
                .put("address", "127.0.0.1:1");
        peers.stream()
                .filter(peer -> peer.id().node().value().equals(node))
                .forEach(peer -> status.put("address", peer.address()));
        status.putArray("shards");
        Stream.of(SHARD, MetadataShard.ID)
                .forEach(shard -> status.withArray("/shards")
                        .add(replica(new ShardDescriptor(CLUSTER, shard, Generation.FIRST, "kv", peers), node)));
        return status;
    }

    private ObjectNode replica(ShardDescriptor descriptor, String node) {
        ObjectNode descriptorJson = AdminJson.write(descriptor);
        ObjectNode replica = DescriptorJson.object()
                .put("shard", descriptor.shard().value())
                .put("self", new PeerId(new NodeId(node), new Incarnation(1)).toString())
                .put("leads", node.equals(leader))
                .put("leader", idOf(leader).toString())
                .put("generation", 1)
                .put("appliedLsn", COMMITTED)
                .put("appliedIndex", COMMITTED)
                .put("committedIndex", COMMITTED);
        replica.set("descriptor", descriptorJson);
        replica.set("peers", descriptorJson.path("peers"));
        troubles.getOrDefault(node, well -> {}).accept(replica);
        return replica;
    }

    private void transferEndsWith(String next, String error) {
        transfers.add(() -> {
            leader = next;
            throw new AdminException(error, "as told");
        });
    }

    private void removeFirst() {
        new MemberChanges(calls, PATIENCE, line -> {}).remove(SHARD, new NodeId("n1"));
    }

    @Test
    void whoWinsAnElectionThatComesBetweenLeadsInPlaceOfTheOneThatGoes() {
        transferEndsWith("n3", "NOT_LEADER");
        removeFirst();
        assertThat(removals).containsExactly("n3");
    }

    @Test
    void aTransferThatFailsForAReasonThatPassesIsTriedAgain() {
        transferEndsWith("n1", "NOT_LEADER");
        transferEndsWith("n1", "INDETERMINATE");
        transferEndsWith("n1", AdminClient.NO_ANSWER);
        transfers.add(() -> {
            leader = "n2";
            return DescriptorJson.object();
        });
        removeFirst();
        assertThat(transfers).isEmpty();
        assertThat(removals).containsExactly("n2");
    }

    @Test
    void aTransferThatIsRefusedEndsTheRemovalBeforeAnythingChanges() {
        transferEndsWith("n1", "REFUSED");
        assertThatThrownBy(this::removeFirst).isInstanceOf(AdminException.class).hasMessage("as told");
        assertThat(removals).isEmpty();
    }

    @Tag("integration")
    @Test
    void whoIsFarBehindOrKnowsNoLeaderIsNoneOfTheMajorityThatMustRemain() {
        troubles.put("n2", replica -> replica.put("appliedIndex", COMMITTED - 1_001));
        troubles.put("n3", replica -> replica.putNull("leader"));
        assertThatThrownBy(this::removeFirst)
                .isInstanceOfSatisfying(
                        AdminException.class, e -> assertThat(e.error()).isEqualTo("QUORUM_WOULD_BE_LOST"))
                .hasMessageContaining("2 voters, of which 0 are well, and needs 2")
                .hasMessageContaining("n2 is 1001 entries behind, n3 knows no leader");
        assertThat(removals).isEmpty();
    }

    @Test
    void whoIsBehindAsFollowersAreUnderLoadCounts() {
        troubles.put("n2", replica -> replica.put("appliedIndex", COMMITTED - 1_000));
        leader = "n3";
        removeFirst();
        assertThat(removals).containsExactly("n3");
    }

    @Test
    void whoHearsOfItsLeaderInAMomentCounts() {
        AtomicInteger unheard = new AtomicInteger(5);
        troubles.put("n2", replica -> {
            if (unheard.getAndDecrement() > 0) {
                replica.putNull("leader");
            }
        });
        leader = "n3";
        removeFirst();
        assertThat(removals).containsExactly("n3");
    }

    @Test
    void leadershipGoesToNobodyWhoHasAProblemAlsoWhereItHasAppliedMost() throws IOException {
        serve("n4");
        troubles.put("n2", replica -> replica.put("problem", "its disk is full"));
        troubles.put("n3", replica -> replica.put("appliedIndex", COMMITTED - 2));
        troubles.put("n4", replica -> replica.put("appliedIndex", COMMITTED - 1));
        transfers.add(() -> {
            leader = "n4";
            return DescriptorJson.object();
        });
        removeFirst();
        assertThat(heirs).singleElement().asString().contains("\"target\":\"n4.");
        assertThat(removals).containsExactly("n4");
    }

    @Tag("integration")
    @Test
    void besideAWitnessNoVoterThatIsWellLeavesWhileAnotherLags() throws IOException {
        serve("n4");
        peers.set(3, peers.get(3).withRole(Role.WITNESS));
        troubles.put("n2", replica -> replica.put("appliedIndex", 0));
        leader = "n3";
        assertThatThrownBy(this::removeFirst).hasMessageContaining("that neither its witness nor these have: n2");
        assertThat(removals).isEmpty();
        troubles.put("n1", replica -> replica.put("appliedIndex", 0));
        removeFirst();
        assertThat(removals).containsExactly("n3");
    }

    /** It is no member until the leader is asked to take it out, and a voter from then on. */
    private void removeThirdWhileItIsLetIn() {
        Peer third = peers.remove(2);
        ObjectNode list = DescriptorJson.object();
        list.putArray("nodes").addObject().put("peer", third.id().toString()).put("address", third.address());
        answers.put("nodes.list", list);
        outcomes.add(() -> {
            peers.add(third);
            throw new AdminException(AdminProtocol.CHANGING, "as told");
        });
        new MemberChanges(calls, PATIENCE, line -> {}).remove(SHARD, third.id().node());
    }

    @Test
    void whoIsBeingLetInIsTakenOutAfterwards() {
        removeThirdWhileItIsLetIn();
        assertThat(removals).as("once, behind the look at the quorum").containsExactly("n1");
        assertThat(deletions).containsExactly("n3");
    }

    @Tag("integration")
    @Test
    void whoWasLetInMeanwhileAndLeadsHandsOverBeforeItLosesItsReplica() {
        troubles.put("n1", replica -> replica.put("leads", peers.size() == 2));
        troubles.put("n3", replica -> replica.put("leads", peers.size() == 3));
        transferEndsWith("n3", "REFUSED");
        assertThatThrownBy(this::removeThirdWhileItIsLetIn).hasMessage("as told");
        assertThat(removals).isEmpty();
        assertThat(deletions).isEmpty();
    }

    @Tag("integration")
    @Test
    void whoWasGivenUpForASkipIsTakenOutOnceTheOthersHaveLearnedOfIt() {
        ShardDescriptor shard = new ShardDescriptor(CLUSTER, SHARD, Generation.FIRST, "kv", peers);
        Set<String> all = peers.stream().map(peer -> peer.id().toString()).collect(Collectors.toSet());
        Set<String> lost = Set.of(peers.get(1).id().toString());
        ObjectNode decided =
                AdminJson.write(new SkipRecord(shard, new Lsn(7), 1, SkipRecord.State.DECIDED, 42, all, lost));
        answers.put(
                "skips.look", DescriptorJson.object().put("underWay", true).set("descriptor", AdminJson.write(shard)));
        answers.put("skips.propose", decided);
        ObjectNode list = DescriptorJson.object();
        list.putArray("skips").add(decided);
        answers.put("skips.list", list);
        troubles.put("n3", replica -> replica.put("problem", "parked at entry 7"));
        MemberChanges changes = new MemberChanges(calls, PATIENCE, line -> {});
        List<String> refusals = new ArrayList<>();

        new EntrySkipping(calls, line -> {})
                .skip(
                        SHARD,
                        new Lsn(7),
                        Set.of(new NodeId("n2")),
                        (from, node) -> {
                            try {
                                changes.remove(from, node);
                            } catch (AdminException e) {
                                refusals.add(e.error());
                                troubles.clear();
                                throw e;
                            }
                        },
                        calls.deadline());

        assertThat(refusals).containsExactly("QUORUM_WOULD_BE_LOST");
        assertThat(removals).containsExactly("n1");
    }

    @Tag("integration")
    @Test
    void aRemovalChecksTheQuorumAgainIfTheMembersChangeBeforeIt() {
        troubles.put("n2", replica -> replica.put("problem", "its disk is full"));
        leader = "n3";
        peers.set(1, peers.get(1).withRole(Role.OBSERVER));
        outcomes.add(() -> {
            peers.set(1, peers.get(1).withRole(Role.VOTER));
            throw new AdminException(ShardMembers.CHANGED, "as told");
        });

        assertThatThrownBy(this::removeFirst).hasMessageContaining("2 voters, of which 1 is well");
    }

    @Test
    void aPromotionThatWasNotConfirmedIsTriedAgain() {
        peers.set(2, peers.get(2).withRole(Role.OBSERVER));
        outcomes.add(() -> {
            throw new AdminException("INDETERMINATE", "as told");
        });
        new MemberChanges(calls, PATIENCE, line -> {}).promote(SHARD, new NodeId("n3"));
        assertThat(admissions).hasSize(2);
    }

    /** Whom the leader knows already counts at once. */
    @Test
    void anObserverIsGivenAVoteOnceItHasCaughtUp() {
        peers.set(2, peers.get(2).withRole(Role.OBSERVER));
        AtomicInteger looks = new AtomicInteger();
        troubles.put(
                "n3", replica -> replica.put("appliedIndex", Math.min(COMMITTED, 25_000L * looks.getAndIncrement())));

        new MemberChanges(calls, PATIENCE, line -> {}).add(SHARD, peers.get(2).address(), Role.VOTER);

        assertThat(admissions).containsExactly("n3 at " + COMMITTED);
    }
}
