package io.quorate.statemachine.client.authority;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.topology.Generation;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

class ClusterFactsTest {
    private static final ShardId SHARD = new ShardId("s");
    private static final PeerId A = PeerId.parse("a.0000000000000001");
    private static final PeerId B = PeerId.parse("b.0000000000000002");
    private static final PeerId C = PeerId.parse("c.0000000000000003");
    private static final Generation FIRST = Generation.FIRST;
    private static final Generation SECOND = FIRST.next();

    private static ClusterFacts facts(Generation generation, ShardFact.Stage stage) {
        return ClusterFacts.decided(FIRST, Map.of(SHARD, ShardFact.of(generation, stage, 0, Map.of(A, 0L))), Set.of());
    }

    private static ClusterFacts members(long version, Map<PeerId, Long> joined) {
        return ClusterFacts.decided(
                FIRST, Map.of(SHARD, ShardFact.of(FIRST, ShardFact.Stage.ACTIVE, version, joined)), Set.of());
    }

    private static LocalReplica voter(boolean hasLeader, PeerId... voters) {
        return new LocalReplica(A, SHARD, FIRST, Set.of(voters), hasLeader, Optional.empty(), false);
    }

    private static LocalReplica gossip(long joined, long version) {
        return new LocalReplica(
                A, SHARD, FIRST, Set.of(), false, Optional.of(new ShardFact.Tenure(joined, version)), false);
    }

    private static ClusterFacts any(Random random) {
        Supplier<PeerId> peer = () -> List.of(A, B, C).get(random.nextInt(3));
        ShardFact fact = ShardFact.of(
                new Generation(1 + random.nextInt(2)),
                ShardFact.Stage.values()[random.nextInt(3)],
                random.nextInt(3),
                Map.of(peer.get(), random.nextLong(2)));
        return new ClusterFacts(
                random.nextInt(4) == 0 ? FIRST.recovered() : FIRST,
                Map.of(new ShardId("s" + random.nextInt(2)), fact),
                Set.of(peer.get()),
                Set.of(peer.get()),
                Map.of());
    }

    @Property
    void factsMayArriveInAnyOrderAndTwice(@ForAll long seed) {
        Random random = new Random(seed);
        ClusterFacts a = any(random);
        ClusterFacts b = any(random);
        ClusterFacts c = any(random);
        ClusterFacts all = a.merge(b).merge(c);
        ClusterFacts part = ClusterFacts.decided(c.era(), c.shards(), Set.of());
        for (ClusterFacts known : List.of(a, a.merge(b), a.merge(part), all)) {
            assertThat(known.includes(c)).isEqualTo(known.merge(c).equals(known));
            assertThat(known.includes(part)).isEqualTo(known.merge(part).equals(known));
        }
        assertThat(FactsCodec.encode(c.merge(b).merge(a).merge(b))).isEqualTo(FactsCodec.encode(all));
        assertThat(FactsCodec.decode(FactsCodec.encode(all))).isEqualTo(all);
    }

    @Example
    void theStoredFormIsPinned() {
        ClusterFacts facts =
                new ClusterFacts(SECOND, members(3, Map.of(A, 1L)).shards(), Set.of(B), Set.of(C), Map.of());
        assertThat(Base64.getEncoder().encodeToString(FactsCodec.encode(facts).toArray()))
                .isEqualTo(
                        "AQQCAnMCAAYCJGEuMDAwMDAwMDAwMDAwMDAwMQIGAiRiLjAwMDAwMDAwMDAwMDAwMDICJGMuMDAwMDAwMDAwMDAwMDAwMwICcwJf7T2i");
    }

    @Example
    void onlyTheNewestGenerationServes() {
        ClusterFacts recreated = facts(SECOND, ShardFact.Stage.ACTIVE);
        ClusterFacts removed = facts(FIRST, ShardFact.Stage.REMOVED);
        assertThat(Ruling.of(voter(true, A), ClusterFacts.NONE)).isEqualTo(Ruling.SERVE);
        assertThat(Ruling.of(voter(true, A), facts(FIRST, ShardFact.Stage.REMOVING)))
                .isEqualTo(Ruling.WAIT_FOR_DELETION);
        assertThat(Ruling.of(voter(true, A), removed)).isEqualTo(Ruling.SET_ASIDE);
        assertThat(Ruling.of(gossip(0, 9), recreated)).isEqualTo(Ruling.SET_ASIDE);
        assertThat(Ruling.of(new LocalReplica(A, SHARD, FIRST, Set.of(A), true, Optional.empty(), true), recreated))
                .isEqualTo(Ruling.WAIT_FOR_RECOVERY);
        assertThat(Ruling.of(new LocalReplica(A, SHARD, SECOND, Set.of(A), true, Optional.empty(), false), removed))
                .isEqualTo(Ruling.SERVE);
    }

    @Example
    void aFormerVoterServesOnlyUnderALeaderOfThePresentMembers() {
        ClusterFacts now = members(7, Map.of(B, 0L));
        ClusterFacts left = now.merge(members(5, Map.of(A, 0L)));
        assertThat(Ruling.of(voter(true, A), now)).as("not recorded yet").isEqualTo(Ruling.SERVE);
        assertThat(Ruling.of(voter(false, A), left)).isEqualTo(Ruling.WAIT_AS_RIVAL);
        assertThat(Ruling.of(voter(false, A, B), left)).isEqualTo(Ruling.WAIT_AS_FORMER_MEMBER);
        assertThat(Ruling.of(voter(true, A, B), left)).isEqualTo(Ruling.SERVE);
    }

    @Example
    void aGossipReplicaHandsOverOnceARosterLacksItsOrigin() {
        assertThat(Ruling.of(gossip(0, 0), members(2, Map.of(B, 1L)))).isEqualTo(Ruling.HAND_OVER);
        assertThat(Ruling.of(gossip(0, 0), members(2, Map.of(A, 2L)))).isEqualTo(Ruling.HAND_OVER);
        assertThat(Ruling.of(gossip(0, 0), members(2, Map.of(A, 0L)))).isEqualTo(Ruling.SERVE);
        assertThat(Ruling.of(gossip(3, 3), members(2, Map.of(B, 1L)))).isEqualTo(Ruling.SERVE);
    }

    @Example
    void whatALostMajorityDecidesDoesNotBindTheRecoveredCluster() {
        ClusterFacts lostSide = ClusterFacts.decided(
                FIRST, facts(SECOND, ShardFact.Stage.ACTIVE).shards(), Set.of(A));
        ClusterFacts recovered = ClusterFacts.decided(
                FIRST.recovered(), facts(FIRST, ShardFact.Stage.ACTIVE).shards(), Set.of());
        assertThat(Ruling.of(voter(true, A), recovered.merge(lostSide))).isEqualTo(Ruling.SERVE);
        assertThat(recovered.floorOf(SHARD).admits(lostSide.floorOf(SHARD))).isFalse();
    }

    @Example
    void noGenerationIsIssuedTwice() {
        assertThat(ClusterFacts.NONE.nextGeneration(SHARD, Optional.empty(), FIRST))
                .isEqualTo(FIRST);
        assertThat(facts(SECOND, ShardFact.Stage.ACTIVE).nextGeneration(SHARD, Optional.of(FIRST), FIRST))
                .isEqualTo(SECOND.next());
        assertThat(ClusterFacts.NONE.nextGeneration(SHARD, Optional.empty(), FIRST.recovered()))
                .isEqualTo(new Generation(10_001));
        assertThat(ClusterFacts.NONE.nextGeneration(
                        SHARD, Optional.of(FIRST.recovered()), FIRST.recovered().recovered()))
                .isEqualTo(new Generation(1_020_001));
    }
}
