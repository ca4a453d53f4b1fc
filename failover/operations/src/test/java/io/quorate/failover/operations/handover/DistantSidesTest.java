package io.quorate.failover.operations.handover;

import static io.quorate.failover.operations.handover.ModelSite.HALVES;
import static io.quorate.failover.operations.handover.ModelSite.SECOND;
import static io.quorate.failover.operations.handover.ModelSite.SHARD;
import static io.quorate.failover.operations.handover.SiteCommands.demote;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.cluster.ship.ShipTarget;
import io.quorate.statemachine.node.lineage.core.Family;
import io.quorate.statemachine.node.lineage.core.FamilyNote;
import io.quorate.statemachine.node.lineage.core.Side;
import io.quorate.statemachine.node.lineage.core.SideState;
import io.quorate.topology.ShardId;
import io.quorate.wal.ship.Compression;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sides that have never shipped to each other must still agree on one writer, and a stranger must not pass for a side. */
class DistantSidesTest extends SiteScenario {
    /** Splits the original while a standby is cut off, and moves both halves to the third site. */
    private List<ModelReplica> splitAndMoveHalves() {
        assertThat(commands.split(original)).isTrue();
        List<ModelReplica> moved = new ArrayList<>();
        for (ShardId name : HALVES) {
            ModelReplica half = a.find(name).orElseThrow();
            moved.add(attach(half, c, name));
            assertThat(commands.switchOver(half, c.find(name).orElseThrow())).isTrue();
        }
        sites.settle();
        return moved;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void halvesThatWereSwitchedOverYieldToALaterPromotionOfTheOldStandby(boolean firstSiteIsLost) {
        ModelReplica old = attach(original, b, SHARD);
        b.up = false;
        List<ModelReplica> halves = splitAndMoveHalves();
        assertThat(halves).allMatch(ModelReplica::servesClients);

        a.up = false;
        c.up = false;
        b.start();
        promote(old);
        c.start();
        a.up = !firstSiteIsLost;
        sites.settle();

        assertThat(old.servesClients()).isTrue();
        assertThat(halves).noneMatch(ModelReplica::servesClients);
    }

    @Test
    void anOldStandbyThatWasPromotedEarlierYieldsToHalvesThatWereSwitchedOver() {
        ModelReplica old = replaceUnnoticed();
        List<ModelReplica> halves = splitAndMoveHalves();

        a.up = false;
        b.start();
        sites.settle();

        assertThat(halves).allMatch(ModelReplica::servesClients);
        assertThat(old.servesClients()).isFalse();
    }

    @Test
    void halvesThatWereSwitchedOverKeepServingBesideAnOldStandbyThatHasHeardOfItsDetachment() {
        ModelReplica old = attach(original, b, SHARD);
        b.up = false;
        List<ModelReplica> halves = splitAndMoveHalves();

        a.up = false;
        b.start();
        sites.settle();

        promote(old);

        assertThat(old.neighbors().state()).isEqualTo(SideState.COPY);
        assertThat(halves).allMatch(ModelReplica::servesClients);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void halvesWithStandbysBesideAnOldOneReportNoRivalAndNoneOfEachOthersStandbys(boolean restored) {
        ModelReplica old = attach(original, b, SHARD);
        a.up = false;
        promote(old);
        a.start();
        promote(original); // The second site keeps a former primary, which could be promoted again.
        assertThat(commands.split(original)).isTrue();
        ModelSite home = restored ? c : a;
        if (restored) {
            SiteBackups backups = new SiteBackups(sites);
            assertThat(backups.backUp(a)).isTrue();
            a.up = false;
            assertThat(backups.restore(c)).isTrue();
        }
        List<ModelReplica> halves =
                HALVES.stream().map(name -> home.find(name).orElseThrow()).toList();
        List<ModelReplica> standbys =
                halves.stream().map(half -> attach(half, b, half.id)).toList();

        assertThat(commands.switchOver(halves.get(0), standbys.get(0))).isTrue();
        sites.settle();

        assertThat(List.of(standbys.get(0), halves.get(1))).allMatch(ModelReplica::servesClients);
        assertThat(List.of(standbys.get(1), halves.get(0)))
                .allMatch(standby -> standby.neighbors().state() == SideState.STANDBY);
        assertThat(home.lineage.findings()).isEmpty();
        assertThat(b.lineage.findings()).isEmpty();
        assertThat(demote(halves.get(1))).hasSize(restored ? 1 : 0);
    }

    @Test
    void aSuccessorFencesAPrimaryThatHasNeverHeardItsName() {
        ModelReplica second = attach(original, b, SHARD);
        a.up = false;
        promote(second);
        ModelReplica third = attach(second, c, SECOND);
        b.up = false;
        promote(third);

        a.start();
        sites.settle();

        assertThat(third.servesClients()).isTrue();
        assertThat(original.neighbors().state()).isEqualTo(SideState.REPLACED);
    }

    /** The operator of one shard can make its node send any family, including all that the node was told in return. */
    @Test
    void aShardOfAnUnknownNameLearnsNoSecretAndFencesNothing() {
        ModelReplica standby = attach(original, b, SHARD);
        a.up = false;
        promote(standby);
        Family promoted = standby.neighbors().own();
        b.up = false;
        a.start();
        Side stranger = new Side(c.cluster(), SECOND);
        UUID root = original.member().key().orElseThrow().root();
        Function<Family, Family> tell = family -> a.lineage
                .notes()
                .answer(SHARD, new FamilyNote(stranger, root, family, Optional.empty()))
                .answer()
                .orElseThrow()
                .family();
        Family claim = new Family(
                promoted.sites(), promoted.presences(), List.of(), promoted.promotions(), List.of(), List.of());

        tell.apply(claim.merge(tell.apply(Family.EMPTY)).merge(tell.apply(claim)));
        assertThat(original.servesClients()).isTrue();

        tell.apply(promoted);
        assertThat(original.servesClients()).isFalse();
    }

    private ModelShard.Slot attachThroughProxy(ModelSite site) {
        site.create(SHARD, true);
        sites.otherAddresses.put("proxy:1", site);
        ModelWorld.addSlot(
                original.shard(),
                "proxied",
                new ShipTarget(List.of("proxy:1"), Optional.empty(), Compression.NONE).toString());
        sites.settle();
        return original.shard().slots.get("proxied");
    }

    @Test
    void anotherStandbyThatGetsARedirectedRequestConfirmsNothingInTheFirstOnesPlace() {
        ModelShard.Slot slot = attachThroughProxy(b);
        attach(original, c, SHARD);
        long confirmed = slot.applied;

        sites.otherAddresses.put("proxy:1", c);
        commands.write(a);
        sites.settle();
        assertThat(slot.applied).isEqualTo(confirmed);
        assertThat(slot.problem).get().asString().contains("leads to cluster " + c.cluster());

        sites.otherAddresses.put("proxy:1", b);
        sites.settle();
        assertThat(b.find(SHARD).orElseThrow().shard().entries).isEqualTo(original.shard().entries);
    }

    @Test
    void anotherClusterGetsTheSlotAfterADetachment() {
        attachThroughProxy(b);
        b.up = false;

        assertThat(commands.detach(original, "proxied")).isTrue();

        assertThat(attachThroughProxy(c).problem).isEmpty();
        assertThat(c.find(SHARD).orElseThrow().shard().entries).isEqualTo(original.shard().entries);
    }

    @Test
    void aClusterThatWasRebuiltAtTheAddressesOfTheStandbyKeepsTheSlot() {
        attach(original, b, SHARD);
        ModelSite rebuilt = new ModelSite(sites, new ModelCluster(2, 2));
        sites.all.set(1, rebuilt);
        rebuilt.start();

        ModelReplica standby = rebuilt.create(SHARD, true);
        sites.settle();

        assertThat(standby.shard().entries).isEqualTo(original.shard().entries);
    }
}
