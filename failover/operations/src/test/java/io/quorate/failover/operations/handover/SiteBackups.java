package io.quorate.failover.operations.handover;

import io.quorate.statemachine.node.lineage.SavedFamily;
import io.quorate.statemachine.node.lineage.core.Family;
import io.quorate.statemachine.node.lineage.core.ShardRole;
import io.quorate.statemachine.node.lineage.core.SideState;
import io.quorate.topology.ShardId;
import io.quorate.wal.ship.Inheritance;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Backs up a model site, and restores it at any site. The backup is kept away from all of them. */
final class SiteBackups {
    private record Saved(
            ModelReplica origin, ModelReplica.Range range, int promotion, ModelShard content, Set<String> files) {}

    private final ModelSites sites;
    private List<Saved> shards = List.of();
    private List<SavedFamily> families = List.of();

    SiteBackups(ModelSites sites) {
        this.sites = sites;
    }

    /** Follows {@code BackupCreation}, for a site whose shards all take writes or were split. */
    boolean backUp(ModelSite site) {
        List<ModelReplica> live = site.all().stream()
                .filter(replica -> !replica.shard().isSealed())
                .toList();
        if (live.isEmpty()
                || !live.stream()
                        .allMatch(replica -> replica.servesClients()
                                && !replica.shard().entries.isEmpty())) {
            return false;
        }
        shards = live.stream()
                .map(replica -> {
                    ModelShard content = new ModelCluster(0).create(replica.id, true);
                    content.follow(replica.shard(), Integer.MAX_VALUE / 2);
                    return new Saved(replica, replica.range, replica.promotion, content, Set.copyOf(replica.files));
                })
                .toList();
        Set<ShardId> names = live.stream().map(replica -> replica.id).collect(Collectors.toSet());
        families = site.lineage.all().items().stream()
                .map(item -> new SavedFamily(
                        item.key(),
                        item.family(),
                        names.contains(item.key().shard()) ? ShardRole.PRIMARY : ShardRole.NONE))
                .toList();
        return true;
    }

    /** Follows {@code BackupRestore}. */
    boolean restore(ModelSite site) {
        if (shards.isEmpty() || !site.replicas.isEmpty() || site.isForeign) {
            return false;
        }
        site.lineage.adoption().adopt(shards.get(0).origin.site.cluster.id, families);
        shards.forEach(saved -> restore(site, saved));
        site.tick(false);
        return true;
    }

    private void restore(ModelSite site, Saved saved) {
        ModelReplica replica = site.create(saved.origin.id, true);
        replica.shard().follow(saved.content, Integer.MAX_VALUE / 2);
        replica.range = saved.range;
        replica.promotion = saved.promotion;
        sites.rules.restored = true;
        if (site.lineage.holdRestored(replica).isPresent()) {
            sites.rules.giveUpFiles(saved.files); // The restore reports that it could not write them.
            return;
        }
        replica.shard().promote(Inheritance.NOTHING, true);
        replica.files.addAll(saved.files);
        replica.isCopy = replica.neighbors().state() == SideState.COPY
                || replica.neighbors().own() == Family.EMPTY;
        sites.rules.announceWhatItLacks(replica);
    }
}
