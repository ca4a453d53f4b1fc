package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.failover.recovery.RecoveryResult;
import io.quorate.failover.recovery.plan.RecoveryPlan;
import io.quorate.failover.recovery.plan.ShardRecovery;
import io.quorate.failover.recovery.plan.ShardRecovery.Treatment;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.shard.multimaster.MultiMasterReplica;
import io.quorate.tests.cluster.Partition;
import io.quorate.topology.Consensus;
import io.quorate.topology.Generation;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two of three nodes are lost. */
@Tag("integration")
class SoleSurvivorTest {
    private static final class Crash extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    @Test
    void aRecoveryThatCrashesAtEveryStepKeepsTheLogAndFencesTheOldMajority(@TempDir Path directory) throws IOException {
        try (LossScenario cluster = new LossScenario(directory, "n1 n2 n3")) {
            List<ShardId> ordered = List.of(
                    cluster.create("raft", Consensus.RAFT, "n1 n2 n3"),
                    cluster.create("paxos", LossScenario.PAXOS, "n2 n1 n3"));
            ShardId gossip = cluster.create("gossip", Consensus.GOSSIP, "n1 n2 n3");
            ShardId gone = cluster.create("gone", Consensus.RAFT, "n2 n3");
            for (ShardId shard : ordered) {
                cluster.put(shard, 0, 2, "n1");
                cluster.admin.typed().checkpoint(shard);
                cluster.put(shard, 2, 5, "n1");
            }
            ShardId late = loseTheOthersAfterChangesThatTheSurvivorsMetadataLacks(cluster, gossip);
            cluster.stop("n1");
            cluster.start("n1");

            RecoveryPlan plan = cluster.plan("n2 n3");
            assertThat(plan.shards(Treatment.NO_SURVIVOR))
                    .extracting(ShardRecovery::name)
                    .containsExactly(gone);
            assertThat(plan.shards())
                    .filteredOn(shard -> shard.name().equals(ordered.get(0)))
                    .singleElement()
                    .satisfies(shard -> assertThat(shard.copies().get(0).tailEntries())
                            .as("acknowledged, but not applied")
                            .isGreaterThanOrEqualTo(3));
            RecoveryResult result = recoverWithCrashes(cluster);

            assertThat(result.failures()).isEmpty();
            assertThat(result.isComplete()).isFalse();
            for (ShardId shard : ordered) {
                cluster.put(shard, 5, 6, "n1");
                cluster.assertHas(shard, 6);
                assertThat(cluster.admin.members(shard).generation()).isEqualTo(Generation.FIRST.recovered());
            }
            cluster.assertHas(late, 1);
            assertThat(cluster.members(gossip)).isEqualTo("{n1=VOTER}");
            MultiMasterReplica survivor = (MultiMasterReplica)
                    cluster.host("n1").shards().find(gossip).orElseThrow();
            assertThat(survivor.group().roster().orElseThrow().version())
                    .as("above all rosters of the lost metadata")
                    .isGreaterThan(1_000_000);
            cluster.put(gossip, 0, 1, "n1");
            cluster.admin.typed().removeShard(gone);
            assertThat(cluster.admin.typed().shards().stream()
                            .map(info -> info.descriptor().shard().value()))
                    .containsExactlyInAnyOrder("meta", "raft", "paxos", "gossip", "late");
            assertThat(cluster.recover("n2 n3", line -> {}).plan().shards())
                    .allMatch(shard -> shard.treatment() == Treatment.NONE);
            assertOldMajorityIsFenced(cluster, ordered.get(0));
        }
    }

    @Test
    void aLostNodeCannotStartAgainEvenWithoutTheSurvivor(@TempDir Path directory) throws IOException {
        try (LossScenario cluster = new LossScenario(directory, "n1 n2")) {
            cluster.stop("n2");
            assertThat(cluster.recover("n2", step -> {}).failures()).isEmpty();

            assertThat(catchThrowable(() -> cluster.start("n2")))
                    .as("the start beside the survivor")
                    .hasMessageContaining("declared lost");
            cluster.stop("n1");
            // The survivor's facts also name the loss, but they may arrive too late for a refused start to store them.
            Files.deleteIfExists(cluster.nodes.data(2).resolve("FACTS"));
            assertThat(catchThrowable(() -> cluster.start("n2")))
                    .as("the start alone")
                    .hasMessageContaining("declared lost");
        }
    }

    @Test
    void aRunThatWasOvertakenIsRefused(@TempDir Path directory) throws IOException {
        try (LossScenario cluster = new LossScenario(directory, "n1 n2")) {
            ShardId shard = cluster.create("raft", Consensus.RAFT, "n1 n2");
            cluster.put(shard, 0, 1, "n1");
            cluster.stop("n2");

            RecoveryResult overtaken = cluster.recover("n2", step -> {
                if (step.startsWith("shard raft: starting")) {
                    assertThatThrownBy(() -> cluster.recover("n2", other -> {
                                if (other.equals(step)) {
                                    throw new Crash();
                                }
                            }))
                            .isInstanceOf(Crash.class);
                }
            });

            assertThat(overtaken.failures().get(shard)).as("the overtaken run").contains("another run has taken over");
            assertThat(cluster.recover("n2", step -> {}).failures()).isEmpty();
            cluster.assertHas(shard, 1);
        }
    }

    @Test
    void aSurvivorAtALostNodesAddressRecovers(@TempDir Path directory) throws IOException {
        try (LossScenario cluster = new LossScenario(directory, "n1 n2 n3")) {
            ShardId shard = cluster.create("raft", Consensus.RAFT, "n1 n2 n3");
            cluster.put(shard, 0, 1, "n1");
            String taken = cluster.nodes.address("n2");
            Awaitility.await()
                    .atMost(LocalCluster.TIMEOUT)
                    .until(() -> cluster.host("n1")
                            .shards()
                            .addresses()
                            .nodesAt(taken)
                            .contains(new NodeId("n2")));
            cluster.stop("n1 n2 n3");
            cluster.nodes.startAt("n1", taken);

            assertThat(cluster.recover("n2 n3", step -> {}).failures()).isEmpty();

            cluster.assertHas(shard, 1);
        }
    }

    private static ShardId loseTheOthersAfterChangesThatTheSurvivorsMetadataLacks(LossScenario cluster, ShardId gossip)
            throws IOException {
        cluster.admin.typed().transferLeadership(ShardId.METADATA, new NodeId("n2"));
        cluster.awaitCaughtUp(ShardId.METADATA, "n1");
        try (Partition partition = new Partition()) {
            LogStatus before = cluster.status("n1", ShardId.METADATA);
            partition.withholdBehind(before.self().toString(), before.appliedIndex());
            ShardId late = cluster.create("late", LossScenario.PAXOS, "n2 n1 n3");
            cluster.put(late, 0, 1, "n1");
            cluster.admin.removePeer(gossip, new NodeId("n3"));
            cluster.stop("n3 n2");
            assertThat(cluster.status("n1", ShardId.METADATA).applied()).isEqualTo(before.applied());
            return late;
        }
    }

    /** The command dies before each step. At each switch the node dies too, after it has deleted the old generation. */
    private static RecoveryResult recoverWithCrashes(LossScenario cluster) throws IOException {
        List<String> steps = new ArrayList<>();
        while (true) {
            try {
                RecoveryResult result = cluster.recover("n2 n3", step -> {
                    if (!steps.contains(step)) {
                        steps.add(step);
                        throw new Crash();
                    }
                });
                assertThat(steps).filteredOn(step -> step.contains("after lsn")).hasSize(4);
                return result;
            } catch (Crash crash) {
                String step = steps.get(steps.size() - 1);
                if (step.startsWith("recording")) {
                    cluster.admin.typed().leader(ShardId.METADATA);
                    MetadataShard metadata = new MetadataShard(
                            cluster.host("n1").shards().find(ShardId.METADATA).orElseThrow());
                    Awaitility.await()
                            .atMost(LocalCluster.TIMEOUT)
                            .until(
                                    () -> catchThrowable(metadata::groups),
                                    failure -> !String.valueOf(failure).contains("try again"));
                    assertThatThrownBy(metadata::groups)
                            .as("no sweep of chunks yet")
                            .hasMessageContaining("may lack shards");
                } else if (step.contains("after lsn")) {
                    cluster.host("n1").remove(new ShardId(step.split("[ :]")[1]), Generation.FIRST);
                    cluster.stop("n1");
                    cluster.start("n1");
                }
            }
        }
    }

    private static void assertOldMajorityIsFenced(LossScenario cluster, ShardId shard) throws IOException {
        cluster.stop("n1");
        cluster.start("n2 n3");
        // Nothing can stop them while they reach no survivor, but only a new client would use their generation.
        try (QuorateClient uninformed = QuorateClient.create(
                ClientConfig.of(cluster.nodes.address("n2")).withTimeout(LocalCluster.TIMEOUT))) {
            KvClient.of(uninformed.shard(shard)).put(Bytes.utf8("k9"), Bytes.utf8("written by the lost nodes"));
        }
        cluster.start("n1");
        for (String lost : List.of("n2", "n3")) {
            Awaitility.await().atMost(LocalCluster.TIMEOUT).untilAsserted(() -> {
                assertThat(cluster.nodes.node(lost).problem().orElse("")).contains("declared lost");
                assertThat(cluster.nodes.host(lost).shards().find(shard)).isEmpty();
            });
        }
        cluster.assertHas(shard, 6);
        assertThat(KvClient.of(cluster.client.shard(shard)).get(Bytes.utf8("k9")))
                .isEmpty();
        assertThatThrownBy(() -> cluster.admin.addPeer(shard, cluster.nodes.address("n2"), true))
                .hasMessageContaining("was removed from the cluster");
        cluster.stop("n1 n2");
        assertThatThrownBy(() -> cluster.start("n2")).hasMessageContaining("declared lost");
    }
}
