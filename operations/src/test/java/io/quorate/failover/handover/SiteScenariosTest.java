package io.quorate.failover.handover;

import static io.quorate.failover.handover.ModelSite.HALVES;
import static io.quorate.failover.handover.ModelSite.SECOND;
import static io.quorate.failover.handover.ModelSite.SHARD;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.lineage.SavedFamily;
import io.quorate.statemachine.lineage.core.ShardRole;
import io.quorate.statemachine.lineage.core.SideState;
import io.quorate.statemachine.ship.ShipTarget;
import io.quorate.topology.ShardId;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.ship.Inheritance;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Sequences that {@link SiteSimulationTest} does not judge, because its shard always has a family and its rules leave copies alone. */
class SiteScenariosTest {
    private final ModelSites sites = new ModelSites(1);
    private final SiteCommands commands = new SiteCommands(sites);
    private final ModelSite a = sites.all.get(0);
    private final ModelSite b = sites.all.get(1);
    private final ModelSite c = sites.all.get(2);
    private ModelReplica original;

    @BeforeEach
    void createShard() {
        sites.all.forEach(ModelSite::start);
        original = a.create(SHARD, false);
        assertThat(commands.write(a)).isTrue();
    }

    private static SavedFamily savedFamilyOf(ModelReplica replica) {
        return replica.site.lineage.adoption().originOf(replica).orElseThrow().saved();
    }

    private ModelReplica restore(ModelSite origin, SavedFamily saved, ModelShard content, ModelSite site) {
        site.lineage.adoption().adopt(origin.cluster(), List.of(saved));
        ModelReplica replica = site.create(SHARD, true);
        replica.shard().follow(content, Integer.MAX_VALUE / 2);
        assertThat(site.lineage.holdRestored(replica)).isEmpty();
        replica.shard().promote(Inheritance.NOTHING, true);
        sites.settle();
        return replica;
    }

    private ModelReplica restore(ModelReplica source, ModelSite site) {
        return restore(source.site, savedFamilyOf(source), source.shard(), site);
    }

    private ModelReplica attach(ModelReplica primary, ModelSite site, ShardId name) {
        assertThat(commands.attach(primary, site, name)).isTrue();
        sites.settle();
        return site.find(name).orElseThrow();
    }

    private void promote(ModelReplica standby) {
        // The model's command refuses a second primary in one cluster, unless it knows that one of them is a copy.
        standby.site.lineage.record(standby);
        standby.shard().promote(Inheritance.NOTHING);
        standby.site.lineage.promoted(standby);
        sites.settle();
    }

    private void detach(ModelReplica primary, ModelReplica standby) {
        assertThat(commands.detach(primary, standby)).isTrue();
        sites.settle();
    }

    private static List<ClusterFinding.Code> codesAt(ModelSite site) {
        return site.lineage.findings().stream().map(ClusterFinding::code).toList();
    }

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

    private static List<String> demote(ModelReplica replica) {
        List<String> warnings = replica.site.lineage.beforeDemotion(replica);
        replica.shard().demote(new LogOps.Demote(replica.id, Optional.empty(), Optional.empty()));
        return warnings;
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
}
