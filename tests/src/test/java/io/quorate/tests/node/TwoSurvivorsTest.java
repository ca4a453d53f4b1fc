package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.failover.recovery.RecoveryResult;
import io.quorate.failover.recovery.plan.ShardRecovery;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.Consensus;
import io.quorate.topology.Generation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three of five nodes are lost. Of the survivors, n1 has missed the latest writes, and n2 has them in its log but has restarted. */
@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TwoSurvivorsTest {
    private static final int KEYS = 10;
    private static final String ALL = "n3 n4 n5 n1 n2";

    private LossScenario cluster;
    private RecoveryResult result;

    @BeforeAll
    void loseThreeNodesAndRecover(@TempDir Path directory) throws IOException {
        cluster = new LossScenario(directory, ALL);
        List<ShardId> shards = List.of(
                cluster.create("raft", Consensus.RAFT, ALL),
                cluster.create("paxos", LossScenario.PAXOS, ALL),
                cluster.create("coded", LossScenario.PAXOS.with(Consensus.CODING, "2"), ALL),
                cluster.create("kept", Consensus.RAFT, "n3 n1 n2"),
                cluster.create("left", Consensus.RAFT, ALL),
                withN2(Role.OBSERVER, "observed", Consensus.RAFT, "n3 n4 n1"),
                withN2(Role.OBSERVER, "observed-paxos", LossScenario.PAXOS, "n3 n4 n1"),
                withN2(Role.OBSERVER, "only-observed", Consensus.RAFT, "n3"),
                withN2(Role.WITNESS, "witnessed", Consensus.RAFT, "n3 n4 n1"));
        withN2(Role.WITNESS, "only-witnessed", Consensus.RAFT, "n3 n4");
        cluster.admin
                .typed()
                .createStandby(new ShardId("standby"), KvApplication.NAME, LossScenario.ids("n1 n3 n4"), 3);
        shards.forEach(shard -> cluster.put(shard, 0, 1, "n2"));
        cluster.stop("n1");
        cluster.admin.removePeer(new ShardId("left"), new NodeId("n1"));
        shards.forEach(shard -> cluster.put(shard, 1, KEYS, "n2"));
        cluster.stop("n2 n3 n4 n5");
        cluster.start("n1 n2");
        assertThatThrownBy(() -> cluster.recover("n3 n4 n5", step -> {
                    if (step.equals("shard observed: copying it to n2")) {
                        throw new IllegalStateException("killed");
                    }
                }))
                .hasMessage("killed");
        result = cluster.recover("n3 n4 n5", step -> {});
        assertThat(result.failures()).isEmpty();
    }

    private ShardId withN2(Role role, String name, Consensus consensus, String voters) {
        ShardId shard = cluster.create(name, consensus, voters);
        cluster.admin.addPeer(shard, cluster.nodes.address("n2"), role);
        return shard;
    }

    @AfterAll
    void stop() throws IOException {
        cluster.close();
    }

    private void assertServes(String name, String members) {
        ShardId shard = new ShardId(name);
        cluster.put(shard, KEYS, KEYS + 1, "n2");
        cluster.assertHas(shard, KEYS + 1);
        assertThat(cluster.members(shard)).isEqualTo(members);
        Awaitility.await()
                .atMost(LocalCluster.TIMEOUT)
                .untilAsserted(() -> assertThat(cluster.admin.typed().digests(shard).values().stream()
                                .map(digest -> digest.reply().orElseThrow())
                                .map(digest -> digest.lsn() + " " + digest.sha256())
                                .distinct())
                        .hasSize(1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "paxos", "coded"})
    void survivorsWithDifferentLogsEndWithOneState(String shard) {
        assertServes(shard, "{n1=VOTER, n2=VOTER}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"observed", "observed-paxos"})
    void anObserverSuppliesItsEntriesAndGetsNoVote(String shard) {
        assertServes(shard, "{n1=VOTER, n2=OBSERVER}");
    }

    @Test
    void anObserverThatSurvivesAloneBecomesTheVoter() {
        assertServes("only-observed", "{n2=VOTER}");
    }

    @Test
    void aWitnessSuppliesItsEntriesAndStaysAWitness() {
        assertServes("witnessed", "{n1=VOTER, n2=WITNESS}");
    }

    @Test
    void aWitnessAloneIsNoSurvivor() {
        assertThat(result.plan().shards(ShardRecovery.Treatment.NO_SURVIVOR))
                .extracting(shard -> shard.name().value())
                .containsExactly("only-witnessed");
    }

    @Test
    void aRemovedMemberDoesNotReturn() {
        assertServes("left", "{n2=VOTER}");
        assertThat(cluster.host("n1").shards().find(new ShardId("left"))).isEmpty();
    }

    @Test
    void aShardWithAMajorityOnlyDropsItsLostMember() {
        assertServes("kept", "{n1=VOTER, n2=VOTER}");
        assertThat(cluster.admin.members(new ShardId("kept")).generation()).isEqualTo(Generation.FIRST);
    }

    @Test
    void theMetadataServesOnBothSurvivors() {
        assertThat(cluster.members(ShardId.METADATA)).isEqualTo("{n1=VOTER, n2=VOTER}");
        assertThat(cluster.admin.typed().nodes()).hasSize(2);
        assertThat(cluster.members(cluster.create("fresh", Consensus.RAFT, "n1 n2")))
                .isEqualTo("{n1=VOTER, n2=VOTER}");
    }

    @Test
    void aStandbyStaysAStandby() {
        ManagedShard standby =
                cluster.host("n1").shards().find(new ShardId("standby")).orElseThrow();
        assertThat(standby.descriptor().generation()).isEqualTo(Generation.FIRST.recovered());
        assertThat(standby.shipping().standing().standby()).isTrue();
    }
}
