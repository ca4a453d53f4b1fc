package io.quorate.failover.operations.handover;

import static io.quorate.failover.operations.handover.ModelSite.SHARD;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.node.lineage.SavedFamily;
import io.quorate.topology.ShardId;
import io.quorate.wal.ship.Inheritance;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;

/** Three model sites, of which the first has a shard with one write, and the steps that scenarios share. */
abstract class SiteScenario {
    final ModelSites sites = new ModelSites(1);
    final SiteCommands commands = new SiteCommands(sites);
    final ModelSite a = sites.all.get(0);
    final ModelSite b = sites.all.get(1);
    final ModelSite c = sites.all.get(2);
    ModelReplica original;

    @BeforeEach
    void createShard() {
        sites.all.forEach(ModelSite::start);
        original = a.create(SHARD, false);
        assertThat(commands.write(a)).isTrue();
    }

    static SavedFamily savedFamilyOf(ModelReplica replica) {
        return replica.site.lineage.adoption().originOf(replica).orElseThrow().saved();
    }

    ModelReplica restore(ModelSite origin, SavedFamily saved, ModelShard content, ModelSite site) {
        site.lineage.adoption().adopt(origin.cluster(), List.of(saved));
        ModelReplica replica = site.create(SHARD, true);
        replica.shard().follow(content, Integer.MAX_VALUE / 2);
        assertThat(site.lineage.holdRestored(replica)).isEmpty();
        replica.shard().promote(Inheritance.NOTHING, true);
        sites.settle();
        return replica;
    }

    ModelReplica restore(ModelReplica source, ModelSite site) {
        return restore(source.site, savedFamilyOf(source), source.shard(), site);
    }

    ModelReplica attach(ModelReplica primary, ModelSite site, ShardId name) {
        assertThat(commands.attach(primary, site, name)).isTrue();
        sites.settle();
        return site.find(name).orElseThrow();
    }

    void promote(ModelReplica standby) {
        // The model's command refuses a second primary in one cluster, unless it knows that one of them is a copy.
        standby.site.lineage.record(standby);
        standby.shard().promote(Inheritance.NOTHING);
        standby.site.lineage.promoted(standby);
        sites.settle();
    }

    void detach(ModelReplica primary, ModelReplica standby) {
        assertThat(commands.detach(primary, standby)).isTrue();
        sites.settle();
    }

    static List<ClusterFinding.Code> codesAt(ModelSite site) {
        return site.lineage.findings().stream().map(ClusterFinding::code).toList();
    }

    /** Promotes a standby at the second site while the first is down, and then swaps which of the two runs. */
    ModelReplica replaceUnnoticed() {
        ModelReplica production = attach(original, b, SHARD);
        a.up = false;
        promote(production);
        b.up = false;
        a.start();
        return production;
    }
}
