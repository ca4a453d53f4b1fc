package io.quorate.statemachine.node.lineage.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShardGuard;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class FamilyMemberTest {
    private final AtomicLong clock = new AtomicLong(1000);
    private final ModelSide a = new ModelSide(1, false, clock);
    private final ModelSide b = new ModelSide(2, true, clock);
    private final ModelSide c = new ModelSide(3, true, clock);
    private final LogHistory backup = a.history;

    @BeforeEach
    void attach() {
        a.shipTo(b);
    }

    private void restoreCopyAt(ModelSide side) {
        side.family = PrimaryFacts.withRestoredCopy(
                side.family, side.side, side.generation.next().value(), "127.0.0.1:1", clock.get());
        side.create(backup);
    }

    private void removeAndRestore() {
        a.remove();
        a.create(backup);
    }

    @Test
    void aSuccessorFencesItsPredecessorAfterItsOwnRemoval() {
        b.promote(false);
        b.remove();

        assertThat(b.family.partnersOf(b.side)).containsExactly(a.side);
        b.call(a);
        assertThat(a.takesWrites()).isFalse();
    }

    @Test
    void theSuccessorOfASuccessorFencesTheFirstPrimary() {
        b.promote(false);
        b.shipTo(c);
        c.promote(false);

        assertThat(c.family.partnersOf(c.side)).contains(a.side);
        c.call(a);
        assertThat(List.of(a.takesWrites(), c.takesWrites())).containsExactly(false, true);
    }

    @Test
    void aStandbyThatHeardOfItsDetachmentIsPromotedAsAnIndependentCopy() {
        a.detach(b);
        a.call(b);
        b.promote(false);
        b.shipTo(c);
        c.promote(false);

        c.call(a);
        c.call(b);
        assertThat(List.of(a.takesWrites(), b.takesWrites(), c.takesWrites())).containsExactly(true, false, true);
    }

    @Test
    void aDetachmentIsAwaitedUntilItIsConfirmedEvenIfItWasRecordedBefore() {
        assertThat(a.member().awaitsDetachment(a.family, b.slot())).isFalse();
        a.detach(b);
        a.detach(b);
        assertThat(a.member().awaitsDetachment(a.family, b.slot())).isTrue();
        assertThat(a.member().awaitsDetachment(a.family, "other")).isFalse();

        a.call(b);
        assertThat(a.member().awaitsDetachment(a.family, b.slot())).isFalse();
    }

    @Test
    void aStandbyThatMissedItsDetachmentReplacesItsPrimary() {
        a.detach(b);
        b.promote(false);

        a.call(b);
        assertThat(List.of(a.takesWrites(), b.takesWrites())).containsExactly(false, true);
    }

    @Test
    void aPromotionByTheStandbyItselfOverrulesADetachmentThatItConfirmedMeanwhile() {
        a.detach(b);
        a.call(b);
        b.promote(false);
        b.family = b.member().takeOver(b.family, clock.get());

        assertThat(b.family.partnersOf(b.side)).containsExactly(a.side);
        b.call(a);
        assertThat(a.takesWrites()).isFalse();
    }

    @Test
    void aGuardedStandbyStaysInTheFamilyWhenItIsDetached() {
        a.setArbiter(b);
        a.detach(b);
        a.call(b);

        assertThat(b.guard.forbidsPromotion()).isTrue();
        assertThat(b.family.isDetached(b.side)).isFalse();
    }

    @Test
    void aRestoredShardThatHadAGuardWaitsUntilItsStandbyHasStoodDown() {
        a.setArbiter(b);
        removeAndRestore();
        assertThat(a.restoreObstacle()).get().asString().contains("had an arbiter");

        a.call(b);
        assertThat(b.guard).isEqualTo(ShardGuard.ABSENT);
        assertThat(a.restoreObstacle()).isEmpty();
    }

    @Test
    void aRestoredShardWaitsIfItWasSupersededButNotIfItWasPromotedLast() {
        b.promote(false);
        removeAndRestore();
        a.call(b);
        assertThat(a.restoreObstacle()).get().asString().contains("was promoted in its place");

        b.shipTo(a);
        a.promote(false);
        removeAndRestore();
        assertThat(a.restoreObstacle()).isEmpty();
    }

    @Test
    void aRestoreThatReachedNoStandbyYieldsToAPromotionButALaterPromotionWins() {
        b.promote(false);
        clock.addAndGet(1000);
        removeAndRestore();
        assertThat(a.restoreObstacle()).isEmpty();
        a.promote(true);

        b.call(a);
        assertThat(List.of(a.takesWrites(), b.takesWrites())).containsExactly(false, true);

        clock.set(0);
        a.promote(false);
        b.call(a);
        assertThat(List.of(a.takesWrites(), b.takesWrites())).containsExactly(true, false);
    }

    @Test
    void theRemovalOfAnEarlierPrimaryLeavesThePresentGuardAlone() {
        a.shipTo(c);
        c.promote(false);
        c.shipTo(b);
        c.setArbiter(b);
        a.remove();

        a.call(b);
        assertThat(b.guard.forbidsPromotion()).isTrue();
    }

    @Test
    void aSplitThatRelease05RecordedStillFencesAStandbyThatWasPromotedLater() {
        a.detach(b);
        a.standby = true;
        a.splitAsRelease05(new Lsn(50));
        a.remove();
        clock.addAndGet(1000);
        b.promote(false);

        b.call(a);
        assertThat(b.takesWrites()).isFalse();
    }

    @Test
    void aRecoveryIsNoPromotion() {
        b.promote(false);
        clock.addAndGet(1000);
        a.generation = a.generation.recovered();
        a.promote(false);

        a.call(b);
        assertThat(List.of(a.takesWrites(), b.takesWrites())).containsExactly(false, true);
    }

    @Test
    void aReceiverThatDescendsFromACopyFencesNothing() {
        a.detach(b);
        a.call(b);
        b.promote(false);
        b.shipTo(c);
        c.promote(false);

        for (ModelSide receiver : List.of(b, c)) {
            assertThat(a.member().mayBeCopy(receiver.family, receiver.history, any -> false))
                    .isTrue();
        }
        assertThat(b.member().mayBeCopy(c.family, c.history, any -> true))
                .as("the copy's own successor")
                .isFalse();
    }

    @Test
    void anUnrecordedPromotionFencesOnlyIfItsSideWasNotDetached() {
        a.shipTo(c);
        a.detach(b);
        b.promote(false);
        c.promote(false);

        assertThat(a.member().mayBeCopy(a.family, b.history, b.side::equals)).isTrue();
        assertThat(a.member().mayBeCopy(a.family, c.history, c.side::equals)).isFalse();
        assertThat(a.member().mayBeCopy(a.family.merge(b.family), b.history, b.side::equals))
                .as("a standby that was promoted before it heard of its detachment")
                .isFalse();
    }

    @Test
    void aFormerPrimaryTellsItsSuccessorsSplitFromAPromotion() {
        b.promote(false);
        b.standby = true;
        b.promote(false);
        b.call(a);
        assertThat(a.member().successor(a.family).flatMap(new Endings(a.family)::splitIn))
                .isEmpty();

        b.standby = true;
        b.splitAfter = Optional.of(new Lsn(100));
        b.record();
        b.call(a);
        assertThat(a.member().successor(a.family).flatMap(new Endings(a.family)::splitIn))
                .isPresent();
    }

    @Test
    void anIndependentRestoreNeitherFencesItsOriginalNorIsFencedAfterHearingOfIt() {
        restoreCopyAt(c);
        b.promote(false);
        b.call(c);
        assertThat(c.restoreObstacle()).isEmpty();
        c.promote(true);

        ModelSide standby = new ModelSide(4, true, clock);
        c.shipTo(standby);
        b.call(c);
        assertThat(c.takesWrites()).isTrue();
        standby.promote(false);
        standby.call(b);
        standby.call(c);
        assertThat(List.of(b.takesWrites(), c.takesWrites())).containsExactly(true, false);
    }

    @Test
    void theIndependentRestoreOfAStandbyIsPromotedAsACopy() {
        restoreCopyAt(c);
        a.call(c);
        c.promote(false);

        a.call(c);
        assertThat(List.of(a.takesWrites(), c.takesWrites())).containsExactly(true, true);
    }

    @Test
    void aCopyWatchesItsStandbyThatWasPromotedBeforeItHadTheCopysTimeline() {
        a.detach(b);
        a.call(b);
        b.promote(false);
        b.shipTo(c, backup);
        c.promote(false);
        c.call(b);

        assertThat(b.family.mustWatch(b.side, c.side)).isTrue();
        assertThat(b.family.mustWatch(a.side, c.side)).isFalse();
    }

    @Test
    void aCopyThatHasHadAStandbyIsFencedAfterThatHasAnotherPrimary() {
        ModelSide standby = new ModelSide(4, true, clock);
        ModelSide last = new ModelSide(5, true, clock);
        restoreCopyAt(c);
        c.promote(true);
        c.shipTo(standby);
        standby.promote(false);
        standby.shipTo(last);
        standby.standby = true;
        last.promote(false);
        last.shipTo(standby);

        assertThat(last.family.partnersOf(last.side)).contains(c.side);
        last.call(c);
        assertThat(c.takesWrites()).isFalse();
    }

    @Test
    void theRestoreOfACopyWatchesThatButNotItsOriginal() {
        ModelSide restored = new ModelSide(5, true, clock);
        restoreCopyAt(c);
        c.promote(true);
        c.shipTo(new ModelSide(4, true, clock));
        restored.family = c.family.merge(a.family);
        restored.create(c.history);
        restored.promote(true);

        assertThat(restored.family.mustWatch(restored.side, c.side)).isTrue();
        assertThat(restored.family.mustWatch(restored.side, a.side)).isFalse();
    }

    @Test
    void aLaterRestoreInADrillsClusterIsNoCopy() {
        restoreCopyAt(c);
        c.promote(true);
        c.remove();
        b.promote(false);
        b.call(c);

        c.create(backup);

        assertThat(c.restoreObstacle()).isPresent();
    }

    @Test
    void aSplitFencesNeitherAPromotedStandbyNorARestoredCopy() {
        b.promote(false);
        c.family = a.family;
        c.create(backup);
        c.promote(true);
        clock.addAndGet(1000);
        a.split(new Lsn(50));

        c.call(a);
        b.call(a);

        assertThat(List.of(b.takesWrites(), c.takesWrites())).containsExactly(true, true);
        assertThat(c.family.mustWatch(c.side, a.side)).isTrue();
    }

    @Test
    void theSplitOfASuccessorFencesWhatItsPromotionFenced() {
        b.promote(false);
        c.family = b.family;
        c.create(b.history);
        c.promote(true);
        b.split(new Lsn(50));

        b.call(a);
        b.call(c);

        assertThat(List.of(a.takesWrites(), c.takesWrites())).containsExactly(false, true);
    }
}
