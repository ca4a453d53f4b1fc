package io.quorate.failover.operations.handover;

import static io.quorate.failover.operations.handover.ModelSite.HALVES;
import static io.quorate.failover.operations.handover.ModelSite.SECOND;
import static io.quorate.failover.operations.handover.ModelSite.SHARD;
import static io.quorate.failover.operations.handover.SiteCommands.demote;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.ship.ShipTarget;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.node.lineage.ArchiveOrigin;
import io.quorate.statemachine.node.lineage.SavedFamily;
import io.quorate.statemachine.node.lineage.core.ScheduleInheritance;
import io.quorate.statemachine.node.lineage.core.ShardRole;
import io.quorate.statemachine.node.lineage.core.SideState;
import io.quorate.topology.ShardId;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.ship.Inheritance;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sequences that {@link SiteSimulationTest} does not judge, because its shard always has a family and its rules leave copies alone. */
class SiteScenariosTest extends SiteScenario {
    @Test
    void aRestoredCopyThatIsRestoredElsewhereAndReturnsIsReported() {
        ModelReplica copy = restore(original, b);
        assertThat(copy.neighbors().state()).isEqualTo(SideState.COPY);

        checkReturnOf(copy);
    }

    @Test
    void aPromotedCopyThatIsRestoredElsewhereAndReturnsIsReported() {
        ModelReplica copy = attach(original, b, SHARD);
        detach(original, copy);
        promote(copy);
        assertThat(copy.neighbors().state()).isEqualTo(SideState.COPY);

        checkReturnOf(copy);
    }

    private void checkReturnOf(ModelReplica copy) {
        b.up = false;
        restore(copy, c);
        b.start();
        sites.settle();

        assertThat(codesAt(b)).containsExactly(ClusterFinding.Code.TWO_SIDES);
        assertThat(codesAt(c)).containsExactly(ClusterFinding.Code.TWO_SIDES);
        assertThat(codesAt(a)).isEmpty();
        assertThat(original.servesClients()).isTrue();
    }

    @Test
    void theHalvesOfAShardThatWasRemovedSinceItsBackupAreReportedBesideItsRestoredCopy() {
        SavedFamily saved = savedFamilyOf(original);
        ModelShard content = new ModelCluster(0).create(SHARD, true);
        content.follow(original.shard(), Integer.MAX_VALUE / 2);
        assertThat(commands.split(original)).isTrue();
        a.remove(original);
        sites.settle();
        assertThat(codesAt(a)).isEmpty();

        a.up = false;
        restore(a, saved, content, b);
        a.start();
        sites.settle();

        assertThat(codesAt(b)).containsExactly(ClusterFinding.Code.TWO_SIDES);
        assertThat(HALVES).allMatch(half -> a.find(half).orElseThrow().servesClients());
    }

    @Test
    void theDemotionOfEachOutdatedHalfRecordsAPossibleLoss() {
        a.up = false;
        restore(original, b);
        a.start();
        sites.settle();
        assertThat(commands.split(original)).isTrue();
        sites.settle();

        for (ShardId half : HALVES) {
            assertThat(demote(a.find(half).orElseThrow()))
                    .singleElement()
                    .asString()
                    .contains(b.cluster().toString());
        }
        sites.settle();

        assertThat(a.losses).extracting(PossibleLoss::shard).containsExactlyElementsOf(HALVES);
        assertThat(codesAt(a)).isEmpty();
        assertThat(codesAt(b)).isEmpty();
    }

    @Test
    void eachOfTwoWritableSidesRecordsALossWhenItIsDemoted() {
        a.up = false;
        ModelReplica restored = restore(original, b);
        a.start();
        sites.settle();

        assertThat(demote(restored)).hasSize(1);
        assertThat(demote(restored)).isEmpty();
        sites.settle();
        assertThat(demote(original)).hasSize(1);

        assertThat(b.losses).extracting(PossibleLoss::shard).containsExactly(SHARD);
        assertThat(a.losses).extracting(PossibleLoss::shard).containsExactly(SHARD);
    }

    @Test
    void aDemotionRecordsALossAlthoughTheRivalIsSilent() {
        a.up = false;
        restore(original, b);
        a.start();
        sites.settle();
        b.up = false;
        sites.settle();
        assertThat(codesAt(a)).isEmpty();

        assertThat(demote(original)).hasSize(1);
    }

    @Test
    void aDemotionRecordsNoLossAfterTheRivalWasRemoved() {
        a.up = false;
        ModelReplica restored = restore(original, b);
        a.start();
        sites.settle();
        assertThat(demote(original)).hasSize(1);
        a.remove(original);
        sites.settle();

        assertThat(demote(restored)).isEmpty();
    }

    @Test
    void aDemotionBesideAStandbyAndAnIndependentCopyRecordsNoLoss() {
        attach(original, b, SHARD);
        assertThat(restore(original, c).servesClients()).isTrue();
        sites.settle();

        assertThat(demote(original)).isEmpty();
        assertThat(a.losses).isEmpty();
    }

    @Test
    void aDemotionRecordsALossAlthoughThisNodeHasNeverSeenTheRivalWrite() {
        a.up = false;
        ModelReplica restored = restore(original, b);

        assertThat(demote(restored))
                .singleElement()
                .asString()
                .contains(a.cluster().toString());
    }

    @Test
    void theDemotionOfASuccessorWhosePredecessorIsLostRecordsNoLossAndAllowsNoRejoin() {
        ModelReplica successor = attach(original, b, SHARD);
        attach(original, c, SHARD);
        a.up = false;
        promote(successor);

        assertThat(demote(successor)).isEmpty();
        assertThat(new SiteRejoin(successor, () -> {}).run(true, false)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void eitherOfTwoSidesRejoinsAfterItsDemotionOnceTheOtherAnswers(boolean originalStays) {
        a.up = false;
        ModelReplica restored = restore(original, b);
        a.start();
        sites.settle();
        ModelReplica production = originalStays ? original : restored;
        ModelReplica outdated = originalStays ? restored : original;
        outdated.shard().write("late");
        demote(outdated);

        production.site.up = false;
        assertThat(new SiteRejoin(outdated, () -> {}).run(false, false)).isFalse();
        production.site.start();
        assertThat(new SiteRejoin(outdated, () -> {}).run(false, false)).isTrue();

        assertThat(outdated.site.kept).contains("late");
        assertThat(attach(production, outdated.site, SHARD).shard().entries).isEqualTo(production.shard().entries);
        assertThat(production.servesClients()).isTrue();
        assertThat(demote(production)).isEmpty();
    }

    private List<ModelReplica> attachHalves() {
        return HALVES.stream().map(name -> attach(original, a, name)).toList();
    }

    @Test
    void manualHalvesOfAnOutdatedOriginalYieldUntilTheyArePromotedAgain() {
        ModelReplica production = replaceUnnoticed();
        List<ModelReplica> halves = attachHalves();
        demote(original);
        halves.forEach(this::promote);
        assertThat(halves).allMatch(ModelReplica::servesClients);

        b.start();
        sites.settle();
        assertThat(production.servesClients()).isTrue();
        assertThat(halves).allMatch(half -> half.neighbors().state() == SideState.DISPLACED);

        halves.forEach(this::promote);
        assertThat(halves).allMatch(ModelReplica::servesClients);
        assertThat(production.servesClients()).isFalse();
    }

    @Test
    void manualHalvesAreReportedBesideARestoredShard() {
        a.up = false;
        ModelReplica production = restore(original, b);
        a.start();
        sites.settle();
        List<ModelReplica> halves = attachHalves();
        halves.forEach(this::promote);

        assertThat(production.servesClients()).isTrue();
        assertThat(codesAt(b)).contains(ClusterFinding.Code.TWO_SIDES);
        assertThat(halves).allMatch(half -> demote(half).size() == 1);
    }

    @Test
    void aManualHalfOfAFencedShardIsPromotedOnlyIfTheSuccessorIsSilent() {
        List<ModelReplica> halves = attachHalves();
        assertThat(a.lineage.objectionToPromotion(halves.get(0))).isEmpty();
        ModelReplica successor = attach(original, b, SHARD);
        promote(successor);
        assertThat(commands.promote(halves.get(0))).isFalse();

        b.up = false;
        assertThat(commands.promote(halves.get(0))).isTrue();
        promote(halves.get(1));
        b.start();
        sites.settle();

        assertThat(halves).allMatch(ModelReplica::servesClients);
        assertThat(successor.servesClients()).isFalse();
    }

    @Test
    void aRemoteStandbyStandsDownForOneOfTwoLocalStandbysAndCanThenReplaceIt() {
        ModelReplica remote = attach(original, b, SHARD);
        ModelReplica local = attachHalves().get(0);
        promote(local);
        assertThat(remote.neighbors().state()).isEqualTo(SideState.IDLE);

        a.remove(original);
        attach(local, b, SHARD);
        assertThat(local.servesClients()).isTrue();
        promote(remote);
        assertThat(local.servesClients()).isFalse();
    }

    @Test
    void aSealedShardLeavesARejoinedHalfEmpty() {
        assertThat(commands.split(original)).isTrue();
        ModelReplica half = a.find(HALVES.get(0)).orElseThrow();
        promote(attach(half, b, half.id));

        assertThat(new SiteRejoin(half, () -> {}).run(true, false)).isTrue();
        sites.settle();

        assertThat(a.find(half.id).orElseThrow().shard().entries).isEmpty();
    }

    @Test
    void aHalfThatIsRestoredAloneYieldsToTheSuccessorOfItsShard() {
        ModelReplica production = replaceUnnoticed();
        assertThat(commands.split(original)).isTrue();
        ModelReplica half = a.find(HALVES.get(0)).orElseThrow();
        ArchiveOrigin origin = a.lineage.adoption().originOf(half).orElseThrow();
        assertThat(origin.predecessors()).singleElement().matches(family -> family.precedes(origin.saved()));
        a.up = false;
        b.start();

        c.lineage.adoption().adopt(a.cluster(), origin.families());
        ModelReplica restored = c.create(half.id, true);
        restored.shard().follow(half.shard(), Integer.MAX_VALUE / 2);
        restored.shard().promote(Inheritance.NOTHING, true);
        sites.settle();

        assertThat(restored.neighbors().state()).isEqualTo(SideState.DISPLACED);
        assertThat(production.servesClients()).isTrue();
    }

    @Test
    void anIndependentCopyGetsTheStandbyOfItsSilentOriginalOnlyAfterADetachment() {
        ModelReplica standby = attach(original, b, SHARD);
        ModelReplica copy = restore(original, c);
        a.up = false;
        attach(copy, b, SHARD);
        assertThat(standby.shard().history()).isEqualTo(original.shard().history());

        a.start();
        detach(original, standby);
        assertThat(standby.shard().history()).isEqualTo(copy.shard().history());
    }

    @Test
    void aRestoredShardGetsTheStandbyOnlyIfItsOriginalDoesNotAnswer() {
        ModelReplica standby = attach(original, b, SHARD);
        a.up = false;
        ModelReplica restored = restore(original, c);
        a.start();
        attach(restored, b, SHARD);
        assertThat(standby.shard().history()).isEqualTo(original.shard().history());

        a.up = false;
        sites.settle();
        assertThat(standby.shard().history()).isEqualTo(restored.shard().history());
    }

    @Test
    void anIdleStandbyThatItsNeighborHasAttachedAndDetachedIsNoLongerReported() {
        ModelReplica idle = attach(original, b, SECOND);
        ModelReplica successor = attach(original, b, SHARD);
        a.remove(original);
        sites.settle();
        promote(successor);
        assertThat(codesAt(b)).contains(ClusterFinding.Code.STANDBY_STOPPED);

        attach(successor, b, SECOND);
        detach(successor, idle);
        promote(idle);

        assertThat(codesAt(b)).isEmpty();
        assertThat(successor.servesClients()).isTrue();
    }

    @Test
    void aRestoreFindsAnOriginalThatHasMovedToAnotherNode() {
        sites.otherAddresses.put("former:1", new ModelSite(sites, a.cluster));
        SavedFamily saved = new SavedFamily(
                savedFamilyOf(original).key(),
                SavedFamily.siteOf(original.member().side(), List.of("former:1")),
                ShardRole.PRIMARY);

        ModelReplica copy = restore(a, saved, original.shard(), b);

        assertThat(copy.neighbors().state()).isEqualTo(SideState.COPY);
    }

    @Test
    void theArchiveOfADemotedShardGivesNoIndependentCopy() {
        original.shard().demote(new LogOps.Demote(SHARD, Optional.empty(), Optional.empty()));
        ModelReplica restored = restore(original, b);
        assertThat(restored.neighbors().state()).isEqualTo(SideState.PRIMARY);

        promote(original);

        assertThat(restored.shard().isWritable()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theBackupOfADemotedShardGivesATestCopyOnlyIfThatHasASuccessor(boolean replaced) {
        ModelReplica standby = attach(original, b, SHARD);
        demote(original);
        if (replaced) {
            promote(standby);
        }
        SavedFamily saved = new SavedFamily(
                savedFamilyOf(original).key(), original.neighbors().own(), ShardRole.STANDBY);

        ModelReplica restored =
                restore(a, saved.afterDemotionOf(original.member().side()), original.shard(), c);

        assertThat(restored.neighbors().state()).isEqualTo(replaced ? SideState.COPY : SideState.PRIMARY);
    }

    @Test
    void aLocalCopyThatIsPromotedAgainFencesItsOwnSuccessor() {
        attach(original, b, SHARD);
        ModelReplica copy = attach(original, a, SECOND);
        detach(original, copy);
        promote(copy);
        ModelReplica successor = attach(copy, c, SECOND);
        promote(successor);
        assertThat(copy.neighbors().state()).isEqualTo(SideState.REPLACED);

        promote(copy);

        assertThat(copy.neighbors().state()).isEqualTo(SideState.PRIMARY);
        assertThat(successor.neighbors().state()).isEqualTo(SideState.REPLACED);
        assertThat(original.servesClients()).isTrue();
    }

    @Test
    void aLocalStandbyThatIsAttachedAgainThroughAProxyIsNoCopy() {
        ModelReplica remote = attach(original, b, SHARD);
        ModelReplica local = attach(original, a, SECOND);
        detach(original, local);
        sites.otherAddresses.put("proxy:1", a);
        ModelWorld.addSlot(
                original.shard(),
                "again",
                new ShipTarget(List.of("proxy:1"), Optional.of(SECOND), Compression.NONE).toString());
        sites.settle();
        promote(local);
        assertThat(local.neighbors().state()).isEqualTo(SideState.PRIMARY);

        promote(remote);

        assertThat(local.shard().isWritable()).isFalse();
    }

    @Test
    void aStandbyKnowsOfTheScheduleBeforeTheMetadataLeaderHasDeclaredIt() {
        ScheduleInheritance.Schedule schedule = new ScheduleInheritance.Schedule("/backups", 1000, 2);
        a.lineage.schedules().introduceWith(() -> Optional.of(schedule));

        promote(attach(original, b, SHARD));

        List<ScheduleInheritance.Schedule> left = new ArrayList<>();
        b.lineage.schedules().handOver(left::add);
        assertThat(left).containsExactly(schedule);
    }
}
