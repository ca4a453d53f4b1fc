package io.quorate.failover.detector;

import static io.quorate.failover.detector.VirtualObservers.peer;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.failover.detector.VirtualObservers.Machine;
import io.quorate.topology.Generation;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReplicaDetectionTest {
    private static final ShardId META = ShardId.METADATA;

    private final VirtualObservers cluster = new VirtualObservers(3);
    private final Machine n1 = cluster.node(1);
    private final Machine n2 = cluster.node(2);
    private final Machine n3 = cluster.node(3);

    @Test
    void aHaltedReplicaFailsWhileItsNodeStaysHealthy() {
        n3.replicas.set(0, cluster.replica(META, 1, 1, 0, "cannot apply"));
        cluster.run(8000);
        assertThat(n1.seesReplica(3)).isEqualTo("FAILED HALTED");
        assertThat(n1.sees(3)).isEqualTo("HEALTHY NONE");

        n3.replicas.set(0, n2.replicas.get(0));
        cluster.run(7000);
        assertThat(n1.history(3)).containsExactly(Health.DEGRADED, Health.FAILED, Health.HEALTHY);
        assertThat(n1.events).allMatch(event -> event.shard().equals(Optional.of(META)));
    }

    @Test
    void lagCountsOnlyIfItLasts() {
        n3.replicas.set(0, cluster.replica(META, 1, 1, 5000, ""));
        cluster.run(1500);
        assertThat(n1.metadata().replica(peer(3)).orElseThrow().lagEntries()).isEqualTo(4096);
        assertThat(n1.events).isEmpty();
        cluster.run(20_000);
        assertThat(n1.seesReplica(3)).isEqualTo("DEGRADED LAGGING");
    }

    @Test
    void aMemberThatReceivesACheckpointNeverFails() {
        n3.replicas.set(
                0, new ReplicaVitals(META, Generation.FIRST, 1, Optional.empty(), List.of(), 0, true, false, ""));
        cluster.run(30_000);
        assertThat(n1.seesReplica(3)).isEqualTo("DEGRADED LAGGING");
    }

    @Test
    void aReplicaOfAnOlderGenerationIsMissing() {
        ReplicaVitals newer =
                new ReplicaVitals(META, new Generation(2), 0, Optional.empty(), cluster.members(), 0, false, false, "");
        n2.replicas.set(0, newer);
        n3.replicas.set(0, newer);
        cluster.run(8000);
        assertThat(n2.seesReplica(1)).isEqualTo("FAILED MISSING");
        assertThat(n2.metadata().leader()).isEmpty();
    }

    @Test
    void neitherADeposedLeaderNorALoneCandidateHidesTheLeader() {
        n2.replicas.set(0, cluster.replica(META, 2, 2, 0, ""));
        n3.replicas.set(0, cluster.replica(META, 9, 0, 0, ""));
        cluster.run(4000);
        assertThat(n1.metadata().leader()).contains(peer(2));
        assertThat(n1.seesReplica(3)).isEqualTo("DEGRADED NO_LEADER");
    }

    @Test
    void aLeaderThatDoesNotAnswerIsNotReported() {
        n1.killed = true;
        cluster.run(1000);
        assertThat(n2.metadata().leader()).isEmpty();
    }

    @Test
    void aShardThatOnlyADeadNodeHasNamedFailsNoOtherReplicaAndLeavesWithThatNode() {
        ShardId removed = new ShardId("removed");
        n3.replicas.add(cluster.replica(removed, 1, 3, 0, ""));
        cluster.run(1000);
        n3.killed = true;
        cluster.run(20_000);
        assertThat(n1.report().shards()).containsKey(removed);
        assertThat(n1.history(2)).isEmpty();

        n1.addresses.remove(peer(3));
        cluster.run(500);
        assertThat(n1.report().shards()).containsOnlyKeys(META);
        assertThat(n1.seesReplica(3)).isEqualTo("UNKNOWN NOT_OBSERVED");
    }

    @Test
    void aThousandIdleShardsAreNotAssessedAgain() {
        for (int shard = 0; shard < 1000; shard++) {
            ReplicaVitals replica = cluster.replica(new ShardId("s" + shard), 1, 1, 0, "");
            List.of(n1, n2, n3).forEach(node -> node.replicas.add(replica));
        }
        cluster.run(1500);
        Map<ShardId, ShardAssessment> before = n1.report().shards();
        n3.replicas.set(0, cluster.replica(META, 1, 1, 100, ""));
        cluster.run(1500);

        ShardId idle = new ShardId("s7");
        assertThat(n1.report().shards()).hasSize(1001).isNotEqualTo(before);
        assertThat(n1.report().shards().get(idle)).isSameAs(before.get(idle));
        assertThat(cluster.events()).isEmpty();
    }
}
