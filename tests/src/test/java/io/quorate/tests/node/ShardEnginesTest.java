package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.rpc.AdminClient;
import io.quorate.statemachine.logapp.LogApplication;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.topology.plan.Step;
import io.quorate.topology.plan.Topology;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.ObjectNode;

/** Choosing a shard's engine on a new cluster of two nodes. The engine {@code solo} refuses a second member. */
@Tag("integration")
class ShardEnginesTest {
    private static final Consensus SOLO = Consensus.of("solo");
    private static final ShardId ALONE = new ShardId("alone");
    private static final ShardId NEVER = new ShardId("never");
    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");

    private static LocalCluster nodes;
    private static ClusterAdmin admin;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        nodes = LocalCluster.embedded(directory, node -> new LogApplication());
        nodes.start("n1");
        nodes.start("n2");
        admin = nodes.admin();
        admin.init(1);
        admin.typed().createShard(ALONE, LogApplication.NAME, List.of(N1), 1, SOLO);
    }

    @AfterAll
    static void stop() throws IOException {
        admin.close();
        nodes.close();
    }

    private static void assertRefused(String error, ThrowingCallable call, String... why) {
        assertThatThrownBy(call).isInstanceOfSatisfying(AdminException.class, refusal -> {
            assertThat(refusal.error()).as(refusal.getMessage()).isEqualTo(error);
            assertThat(refusal.getMessage()).contains(why);
        });
        assertThat(admin.typed().shards().stream()
                        .map(info -> info.descriptor().shard().value()))
                .doesNotContain(NEVER.value());
    }

    private static Step.Create creation(ShardId shard, Map<NodeId, Role> members) {
        return new Step.Create(
                shard, new Topology.Shard(Optional.empty(), false, 1, members, Optional.empty(), Optional.of(SOLO)));
    }

    @Test
    void theShardServesAndEveryViewNamesItsEngine() {
        try (QuorateClient client = nodes.client()) {
            assertThat(client.shard(ALONE).appendAndWait(Bytes.utf8("entry")))
                    .isInstanceOf(AppendOutcome.Committed.class);
        }
        assertThat(admin.find(ALONE).consensus()).isEqualTo(SOLO);
        assertThat(admin.typed().leader(ALONE).consensus()).isEqualTo("solo");
        assertThat(admin.topology().look().topology().shards().get(ALONE).consensus())
                .contains(SOLO);
        assertThat(admin.find(ShardId.METADATA).consensus()).isEqualTo(Consensus.RAFT);
    }

    @Test
    void aCreationIsRepeatedOnlyWithTheSameEngine() {
        assertThat(admin.typed()
                        .createShard(ALONE, LogApplication.NAME, List.of(), 1, SOLO)
                        .descriptor()
                        .consensus())
                .isEqualTo(SOLO);
        assertRefused(
                "EXISTS", () -> admin.typed().createShard(ALONE, LogApplication.NAME, List.of(), 1), "engine solo");
        assertRefused(
                "EXISTS", () -> admin.typed().createShard(ShardId.METADATA, "kv", List.of(), 1, SOLO), "engine raft");
    }

    @Test
    void whatAMemberCannotRunIsRefusedBeforeItIsRecorded() {
        assertRefused(
                "REFUSED",
                () -> admin.typed().createShard(NEVER, "kv", List.of(N2), 1, Consensus.of("zab")),
                "node n2",
                "'zab'",
                "solo");
        assertRefused("REFUSED", () -> admin.typed().createStandby(NEVER, "kv", List.of(), 2, SOLO), "'solo'");
        assertRefused(
                "INVALID",
                () -> admin.typed().createShard(NEVER, "kv", List.of(), 1, Consensus.RAFT.with(Consensus.CODING, "2")),
                "takes no options");
    }

    @Test
    void aPeerThatTheEngineRefusesGetsNoReplica() {
        assertRefused("REFUSED", () -> admin.addPeer(ALONE, nodes.address("n2"), true), "node n2 cannot run", "'solo'");
        assertThat(nodes.host("n2").shards().find(ALONE)).isEmpty();
    }

    @Test
    void aPlanIsCheckedWithTheMembersThatItsLaterStepsAdd() {
        List<Step> steps = List.of(
                creation(NEVER, Map.of(N1, Role.VOTER, N2, Role.OBSERVER)), new Step.Add(NEVER, N2, Role.OBSERVER));
        assertRefused("REFUSED", () -> admin.topology().apply(steps, step -> {}), "'solo'");

        ShardId planned = new ShardId("planned");
        admin.topology().apply(List.of(creation(planned, Map.of(N2, Role.VOTER))), step -> {});
        assertThat(admin.find(planned).consensus()).isEqualTo(SOLO);
    }

    @Test
    void aPeerIsNotAddedByACallThatNamesNoEngine() {
        ShardId shard = new ShardId("stray");
        Consensus paxos = Consensus.of("paxos");
        admin.typed().createShard(shard, "kv", List.of(N1), 1, paxos);
        Peer peer = new Peer(nodes.node("n2").identity().peer(), nodes.address("n2"), Role.OBSERVER);
        try (AdminClient raw = new AdminClient(Optional.empty())) {
            ObjectNode put = DescriptorJson.object().put("shard", shard.value());
            put.set("peer", AdminJson.write(peer));
            assertRefused(
                    "REFUSED",
                    () -> raw.call(nodes.address("n1"), "peer.put", put, LocalCluster.TIMEOUT),
                    "newer 'quorate' command");
        }
        admin.addPeer(shard, peer.address(), true);
        assertThat(nodes.shard("n2", shard).descriptor().consensus()).isEqualTo(paxos);
    }
}
