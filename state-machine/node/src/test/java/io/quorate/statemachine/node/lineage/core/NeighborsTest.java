package io.quorate.statemachine.node.lineage.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.node.lineage.FamilyFindings;
import io.quorate.wal.log.Lsn;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NeighborsTest {
    private final AtomicLong clock = new AtomicLong(1000);
    private final ModelSide primary = new ModelSide(1, false, clock);
    private final ModelSide first = new ModelSide(2, "s", true, clock);
    private final ModelSide second = new ModelSide(2, "t", true, clock);

    private static Neighbors neighbors(ModelSide own, ModelSide other) {
        return new Neighbors(
                own.member(),
                Stream.of(own, other).collect(Collectors.toMap(side -> side.side.shard(), side -> side.family)));
    }

    private void attachBoth() {
        primary.shipTo(first);
        primary.shipTo(second);
        primary.call(first);
    }

    /** Returns a shard of the primary's cluster that has continued its log. */
    private ModelSide promotedLocally(String name) {
        ModelSide local = new ModelSide(1, name, false, clock);
        local.history = primary.history.promoted(local.member().descriptor().groupId(), new Lsn(10), false);
        return local;
    }

    private List<ClusterFinding> inheritedBy(ModelSide heir) {
        return FamilyFindings.ofPredecessors(neighbors(heir, primary), List.of());
    }

    @Test
    void onlyTheFirstStandbyOfAClusterMayPromoteItself() {
        attachBoth();

        assertThat(neighbors(first, second).state().mayPromoteItself()).isTrue();
        assertThat(neighbors(second, first).state().mayPromoteItself()).isFalse();
    }

    @Test
    void aStandbyDoesNotYieldToOneThatWasRemovedOrDetached() {
        attachBoth();
        Family attached = first.family;
        first.family = attached.withRemoval(first.side, 1);
        assertThat(neighbors(second, first).state().mayPromoteItself()).isTrue();

        first.family = attached;
        primary.detach(first);
        primary.call(first);
        assertThat(neighbors(second, first).state().mayPromoteItself()).isTrue();
    }

    @Test
    void aStandbyYieldsToAPromotedOneUntilItFollowsThat() {
        attachBoth();
        second.promote(false);

        assertThat(neighbors(first, second).promoted()).contains(second.side.shard());
        assertThat(neighbors(first, second).state().mayPromoteItself()).isFalse();

        first.history = second.history;
        assertThat(neighbors(first, second).state().mayPromoteItself()).isTrue();
    }

    @Test
    void aSuccessorInThePrimarysClusterReportsTheOtherStandbysButACopyDoesNot() {
        primary.shipTo(first);
        ModelSide successor = promotedLocally("t");
        primary.family = new Endings(primary.family).withReplacement(primary.side, successor.history, clock.get());
        primary.remove();

        assertThat(inheritedBy(successor))
                .singleElement()
                .satisfies(finding ->
                        assertThat(finding.message()).contains(first.side.toString(), "receives nothing now"));
        assertThat(inheritedBy(promotedLocally("drill"))).isEmpty();
        assertThat(primary.family.mustWatch(primary.side, first.side)).isTrue();
    }

    @Test
    void aPrimaryThatWasPromotedAgainHasNoSuccessor() {
        primary.shipTo(first);
        ModelSide successor = promotedLocally("t");
        primary.family = new Endings(primary.family).withReplacement(primary.side, successor.history, clock.get());
        primary.standby = true;
        primary.promote(false);

        assertThat(inheritedBy(successor)).isEmpty();
        assertThat(primary.family.mustWatch(primary.side, first.side)).isFalse();
    }

    @Test
    void halvesReportTheStandbyOfARemovedShardUntilOneGivesItUp() {
        primary.shipTo(first);
        List<ModelSide> halves = List.of(promotedLocally("s1"), promotedLocally("s2"));
        primary.standby = true;
        primary.splitAfter = Optional.of(new Lsn(10));
        primary.record();
        assertThat(halves).allSatisfy(half -> assertThat(inheritedBy(half)).isEmpty());

        primary.remove();
        assertThat(halves).allSatisfy(half -> assertThat(inheritedBy(half)).hasSize(1));

        primary.family = primary.family.declare(
                halves.get(0).side, new Fact.GivenUp(PrimaryFacts.slotNameOf(first.side), Long.MAX_VALUE), clock.get());
        assertThat(halves).allSatisfy(half -> assertThat(inheritedBy(half)).isEmpty());
    }

    @Test
    void aFencedHalfIsAdvisedToFollowThePromotionOfItsSibling() {
        primary.shipTo(first);
        first.promote(false);
        ModelSide left = promotedLocally("s1");
        ModelSide right = promotedLocally("s2");
        primary.split(new Lsn(10));
        primary.call(first);
        Stream.of(left, right).forEach(half -> primary.family = Recorder.withPresenceOf(primary.family, half.member()));
        FamilyMember demoted =
                new FamilyMember(right.member().descriptor(), true, right.guard, right.history, true, Optional.empty());
        assertThat(new Neighbors(demoted, Map.of(primary.side.shard(), primary.family)).state())
                .isEqualTo(SideState.DISPLACED);

        left.promote(false);
        Family renewed = primary.family.with(new Family.Promotion(
                left.side, left.member().generation(), left.history, primary.family.nextStamp(clock.get())));

        assertThat(new Neighbors(demoted, Map.of(primary.side.shard(), renewed)).state())
                .isEqualTo(SideState.LEFT_OUT);
    }

    @Test
    void halvesThatShareAFamilyThroughTheirStandbysDoNotFenceEachOther() {
        ModelSide third = new ModelSide(3, true, clock);
        ModelSide former = new ModelSide(4, true, clock);
        for (ModelSide standby : List.of(first, third, former)) {
            primary.shipTo(standby);
        }
        ModelSide left = promotedLocally("s1");
        ModelSide right = promotedLocally("s2");
        primary.standby = true;
        primary.splitAfter = Optional.of(new Lsn(10));
        primary.record();
        primary.call(first);
        primary.call(third);
        left.shipTo(first);
        right.shipTo(third, former.history);
        first.call(third);
        assertThat(third.member().hasLostPrimary(third.family)).isFalse();

        first.promote(false);
        Stream.of(left, right, third, former).forEach(first::call);

        assertThat(List.of(left.takesWrites(), right.takesWrites())).containsExactly(false, true);
        assertThat(third.member().hasLostPrimary(third.family)).isFalse();
        assertThat(former.member().successor(former.family))
                .hasValueSatisfying(successor -> assertThat(successor.side()).isEqualTo(primary.side));
    }
}
