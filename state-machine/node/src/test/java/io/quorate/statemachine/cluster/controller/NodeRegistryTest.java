package io.quorate.statemachine.cluster.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.client.authority.ClusterFacts;
import io.quorate.statemachine.client.net.LoopbackPorts;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.metadata.Document;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.NodeSpaces;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.statemachine.node.ops.PreloadOperations;
import io.quorate.statemachine.raft.ApplicationCatalog;
import io.quorate.statemachine.rocksdb.RocksDbMemory;
import io.quorate.statemachine.rocksdb.RocksDbStateStoreFactory;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Consensus;
import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.stripe.chunk.ChunkUse;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.ObjectNode;

/** The list of nodes, on a metadata shard of one node. */
@Tag("integration")
class NodeRegistryTest {
    private static final PeerId GUEST = new PeerId(new NodeId("n2"), new Incarnation(2));
    private static final String ADDRESS = "127.0.0.1:2";

    @TempDir
    Path directory;

    private QuorateNode node;
    private MetadataShard metadata;
    private NodeRegistry registry;

    @BeforeEach
    void foundACluster() throws IOException {
        String address = "127.0.0.1:" + LoopbackPorts.pick(1).get(0);
        node = QuorateNode.builder("n1", address, directory.resolve("n1"))
                .stores(new RocksDbStateStoreFactory(RocksDbMemory.lan()))
                .checkpointEvery(Duration.ofMinutes(10), 64 << 20)
                .diskReserveBytes(0)
                .start();
        try (ClusterAdmin admin =
                new ClusterAdmin(List.of(address), Optional.empty(), Duration.ofSeconds(60), line -> {})) {
            admin.init(1);
        }
        metadata = new MetadataShard(
                node.host().orElseThrow().shards().find(MetadataShard.ID).orElseThrow());
        registry = new NodeRegistry(metadata);
        register(GUEST, ADDRESS);
    }

    @AfterEach
    void stop() throws IOException {
        node.close();
    }

    private void register(PeerId peer, String address) {
        registry.register(new NodeOps.Register(peer, address, VersionSupport.FEATURE_LEVELS));
    }

    private static NodeOps.Remove removal(String name) {
        return new NodeOps.Remove(new NodeId(name), Optional.empty(), false);
    }

    private static NodeOps.Remove removal(PeerId peer) {
        return new NodeOps.Remove(peer.node(), Optional.of(peer), false);
    }

    private static void assertRefused(String error, ThrowingCallable call, String... why) {
        assertThatThrownBy(call).isInstanceOfSatisfying(AdminException.class, refusal -> {
            assertThat(refusal.error()).as(refusal.getMessage()).isEqualTo(error);
            assertThat(refusal.getMessage()).contains(why);
        });
    }

    private static Peer guest() {
        return new Peer(GUEST, ADDRESS, Role.VOTER);
    }

    @Test
    void aRemovalThatLookedBeforeANodeBecameAMemberFailsAndTheOtherWayRound() {
        String key = NodeRecord.key(GUEST.node());
        Document<NodeRecord> seen = metadata.document(key, NodeRecord.class);
        List<MetadataShard.Change> joining = registry.joining(List.of(guest()));
        metadata.replaceAll(joining);
        MetadataShard.Change removed = seen.to(seen.value().orElseThrow().remove());
        assertRefused("CONFLICT", () -> metadata.replace(removed), key);

        List<MetadataShard.Change> late = registry.joining(List.of(guest()));
        registry.remove(removal("n2"));
        assertRefused("CONFLICT", () -> metadata.replaceAll(late), key);
        assertRefused("REMOVED_NODE", () -> registry.joining(List.of(guest())), GUEST + " was removed");
    }

    @Test
    void theStateThatAShardIsFoundedOnIsChosenOnce() {
        ShardOps.Create wanted = new ShardOps.Create(
                new ShardId("s1"), "kv", true, Optional.of(1), List.of(GUEST.node()), true, Consensus.RAFT, false);
        ShardDescriptor shard = new ClusterOperations(
                        metadata,
                        ApplicationCatalog.of(List.of(KvApplication::new)),
                        ClusterFacts.NONE,
                        new ShardCensus(),
                        new NodeSpaces((address, request) -> new NodeOps.Space(1 << 30, 1 << 30, 0)))
                .createShard(wanted)
                .record()
                .descriptor();

        PreloadOperations.choose(metadata, shard, "one");
        PreloadOperations.choose(metadata, shard, "one");

        assertRefused("REFUSED", () -> PreloadOperations.choose(metadata, shard, "two"), "another");
        ShardDescriptor later =
                AdminJson.read(AdminJson.<ObjectNode>write(shard).put("generation", 2), ShardDescriptor.class);
        assertRefused("REFUSED", () -> PreloadOperations.choose(metadata, later, "one"), "removed");
    }

    @Test
    void ofSeveralDocumentsAllAreReplacedOrNone() {
        ObjectNode one = DescriptorJson.object().put("a", 1);
        ObjectNode two = DescriptorJson.object().put("a", 2);
        metadata.replaceAll(
                List.of(Document.absent("x/1").to(one), Document.absent("x/2").to(one)));
        MetadataShard.Change first = metadata.document("x/1").to(two);
        List<MetadataShard.Change> half = List.of(first, Document.absent("x/2").to(two));
        assertRefused("CONFLICT", () -> metadata.replaceAll(half), "'x/2'");
        assertThat(metadata.document("x/1").value()).contains(one);
        metadata.replace(first);
        metadata.replace(first);
        assertThat(metadata.document("x/1").value()).as("a repetition succeeds").contains(two);
    }

    @Test
    void aNodeIsRemovedOnceAndOnlyInTheLifeThatIsMeant() {
        assertRefused("UNKNOWN_NODE", () -> registry.remove(removal("n9")), "no node n9", "n1, n2");
        assertRefused("STILL_MEMBER", () -> registry.remove(removal("n1")), "'quorate peers remove meta n1'");
        registry.remove(new NodeOps.Remove(GUEST.node(), Optional.empty(), true));
        assertThat(registry.registered()).containsKey(GUEST.node());
        PeerId other = new PeerId(GUEST.node(), new Incarnation(3));
        assertRefused("EARLIER_LIFE", () -> registry.remove(removal(other)), GUEST.toString());

        NodeRecord removed = registry.remove(removal(GUEST));
        assertThat(registry.remove(removal(GUEST))).hasToString(removed.toString());
        assertThat(registry.registered()).doesNotContainKey(GUEST.node());
        assertRefused("UNKNOWN_NODE", () -> registry.use(new NodeOps.Use(GUEST.node(), ChunkUse.NONE)), "no node n2");
        assertRefused("REMOVED_NODE", () -> register(GUEST, ADDRESS), GUEST + " was removed", "peers add");
        assertThat(registry.standing(GUEST).removed().orElseThrow()).contains("was removed");

        register(other, ADDRESS);
        assertThat(registry.registered()).containsKey(GUEST.node());
        assertThat(registry.remove(removal(GUEST)).isRegistered())
                .as("a late repetition does not mean the life that came after")
                .isTrue();
    }

    @Test
    void aNameAndAnAddressBelongToOneNode() {
        PeerId second = new PeerId(GUEST.node(), new Incarnation(3));
        assertRefused("NAME_TAKEN", () -> register(second, "127.0.0.1:3"), GUEST + " at " + ADDRESS, "nodes remove n2");
        PeerId stranger = new PeerId(new NodeId("n3"), new Incarnation(3));
        assertRefused("ADDRESS_IN_USE", () -> register(stranger, ADDRESS), ADDRESS + " is that of " + GUEST);
        registry.use(new NodeOps.Use(GUEST.node(), ChunkUse.SPARE));
        register(second, ADDRESS); // a wiped disk
        register(second, "127.0.0.1:3"); // it moved
        register(stranger, ADDRESS);
        assertThat(registry.registered()).hasSize(3);
        assertThat(registry.registered().get(GUEST.node()).chunks()).hasToString("spare");
    }
}
