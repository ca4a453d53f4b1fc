package io.quorate.failover.recovery.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.failover.recovery.plan.ShardRecovery.Treatment;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Consensus;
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
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Nodes 1 and 2 survive. Members are written as digits. */
class ShardRemainsTest {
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

    private static ShardDescriptor shard(long generation, String members) {
        return new ShardDescriptor(
                new ClusterId(new UUID(1, 1)), new ShardId("orders"), new Generation(generation), "kv", peers(members));
    }

    private static SurvivingReplica replica(int node, long generation, String members, long first, long last) {
        return new SurvivingReplica(
                peer(node).id(),
                shard(generation, members),
                true,
                peers(members),
                Optional.of(VoterSets.of(ids(members))),
                new LogExtent(first, last, 1, last),
                last,
                new Lsn(last),
                List.of());
    }

    private static ShardRecovery decide(
            ShardDescriptor recorded, ShardDescriptor intended, SurvivingReplica... replicas) {
        return new ShardRemains(List.of(replicas), Optional.ofNullable(recorded), Optional.ofNullable(intended))
                .decide(peers("12").stream().collect(Collectors.toMap(Peer::id, Peer::address)));
    }

    @Test
    void theNewestConfigurationDecidesWhetherAMajorityIsLeft() {
        assertThat(decide(null, null, replica(1, 1, "1234", 0, 5), replica(2, 1, "123", 0, 9))
                        .treatment())
                .isEqualTo(Treatment.DROP_LOST);
        assertThat(decide(null, null, replica(1, 1, "1234", 0, 9), replica(2, 1, "123", 0, 5))
                        .treatment())
                .isEqualTo(Treatment.REBUILD);
    }

    @Test
    void aJointConfigurationNeedsBothMajorities() {
        SurvivingReplica joint = new SurvivingReplica(
                peer(1).id(),
                shard(1, "13"),
                true,
                peers("13"),
                Optional.of(new VoterSets<>(ids("1"), ids("13"))),
                new LogExtent(0, 5, 1, 4),
                4,
                Lsn.ZERO,
                List.of());
        assertThat(decide(null, null, joint).treatment()).isEqualTo(Treatment.REBUILD);
    }

    @Test
    void aFormerMemberSuppliesTheStateOnlyIfItsLogDoesNotReachBack() {
        assertThat(decide(null, null, replica(1, 1, "134", 0, 5), replica(2, 1, "134", 6, 9))
                        .shard())
                .isEqualTo(shard(RECOVERED, "1"));
        ShardRecovery purged = decide(null, null, replica(1, 1, "134", 0, 5), replica(2, 1, "134", 7, 9));
        assertThat(purged.shard()).isEqualTo(shard(RECOVERED, "21"));
        assertThat(purged.warnings()).singleElement().asString().contains("n2 had no vote");
    }

    @Test
    void aMemberWhoseLogCannotBeReadBlocksTheShard() {
        assertThat(decide(
                                null,
                                null,
                                replica(1, 1, "1234", 0, 5),
                                SurvivingReplica.closed(peer(2).id(), shard(1, "1234")))
                        .treatment())
                .isEqualTo(Treatment.BLOCKED);
    }

    @Test
    void aReplicaOfAnEarlierShardOfTheSameNameIsNoSurvivor() {
        assertThat(decide(shard(2, "34"), null, replica(1, 1, "134", 0, 5)).treatment())
                .isEqualTo(Treatment.NO_SURVIVOR);
    }

    @Test
    void anInterruptedRecoveryKeepsItsSource() {
        assertThat(decide(null, shard(RECOVERED, "21"), replica(1, 1, "1234", 0, 9))
                        .shard())
                .isEqualTo(shard(RECOVERED, "21"));
    }

    @Test
    void aSourceThatIsLostTooNeverSharesAGenerationWithItsSuccessor() {
        assertThat(decide(null, shard(RECOVERED, "31"), replica(1, 1, "1345", 0, 9))
                        .shard())
                .isEqualTo(shard(2_000_001, "1"));
    }

    @Test
    void aNewGenerationThatLosesItsMajorityIsRecoveredAgain() {
        assertThat(decide(null, shard(RECOVERED, "13"), replica(1, RECOVERED, "13", 0, 9))
                        .shard())
                .isEqualTo(shard(2_000_001, "1"));
    }

    @Test
    void aShardThatHasRegainedItsMajorityIsNotRebuilt() {
        assertThat(decide(null, shard(RECOVERED, "12"), replica(1, 1, "123", 0, 9), replica(2, 1, "123", 0, 9))
                        .treatment())
                .isEqualTo(Treatment.DROP_LOST);
    }

    @Test
    void aFormerMemberOfAGossipShardCannotContinueIt() {
        SurvivingReplica former = new SurvivingReplica(
                peer(1).id(),
                shard(1, "13").withConsensus(Consensus.GOSSIP),
                true,
                peers("3"),
                Optional.empty(),
                new LogExtent(0, -1, 1, -1),
                5,
                new Lsn(5),
                List.of());

        assertThat(decide(null, null, former).treatment()).isEqualTo(Treatment.NO_SURVIVOR);
    }
}
