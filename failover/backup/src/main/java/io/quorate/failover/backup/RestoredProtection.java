package io.quorate.failover.backup;

import io.quorate.failover.backup.BackupManifest.Protection;
import io.quorate.failover.backup.BackupManifest.SavedShard;
import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.BackupOps;
import io.quorate.statemachine.cluster.protocol.LossOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.RestoreProgress;
import io.quorate.statemachine.node.lineage.core.ShardRole;
import io.quorate.statemachine.node.ops.LineageOperations;
import io.quorate.statemachine.node.ops.ProtectionLapses;
import io.quorate.topology.ClusterId;
import io.quorate.topology.route.Route;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Makes the status report what a restored shard lacks of its original. The lineage does that for standbys. Each step may be repeated.
 *
 * @param replacesOriginal false for a copy, of which only the restore's warnings tell what it lacks
 */
record RestoredProtection(
        ClusterAdmin admin, SavedShard saved, BackupReport report, RestoreScope scope, boolean replacesOriginal) {
    private Protection original() {
        return saved.protection().orElse(Protection.NONE);
    }

    /** The original's cluster has its own record of the losses, and knows which were acknowledged since. */
    void carryLosses(ClusterId origin) {
        for (PossibleLoss loss : original().losses()) {
            report.warn("shard " + saved.name() + " may have lost data before the backup: " + loss.message());
            if (replacesOriginal && !admin.cluster().equals(Optional.of(origin))) {
                NodeModules.calls(admin)
                        .onMetadata(
                                LossOps.RECORD,
                                new PossibleLoss(
                                        loss.id(),
                                        loss.shard(),
                                        Optional.empty(),
                                        Optional.empty(),
                                        loss.message(),
                                        loss.timeMillis()));
            }
        }
    }

    /** Keeps a promotion or a split of an independent copy from stopping its original. The original of a primary, or of a shard with a family, has been asked already. */
    void separateFrom(BackupManifest backup) {
        ClusterId origin = backup.cluster();
        boolean independent = scope.isCopy();
        if (!independent && (hasFamily(backup, saved) || !saved.standby())
                || saved.state().isEmpty()
                || saved.descriptor().consensus().isMultiMaster()
                || admin.cluster().equals(Optional.of(origin))
                        && scope.options().name().isEmpty()) {
            return;
        }
        ClusterCalls calls = NodeModules.calls(admin);
        calls.onLeader(
                saved.name(),
                LineageOperations.SEPARATE,
                new LineageOperations.Copy(saved.name(), Optional.of(origin).filter(cluster -> !independent)),
                calls.deadline());
    }

    static boolean hasFamily(BackupManifest backup, SavedShard saved) {
        return backup.lineage().stream()
                .anyMatch(family -> family.key().shard().equals(saved.name()) && family.role() != ShardRole.NONE);
    }

    /** Notes the readers' slots, and the routes of the backup that do not lead to the shard now. */
    void reportOmissions(UUID group) {
        if (!replacesOriginal) {
            return;
        }
        List<String> routes = new ArrayList<>(routesToShard(scope.manifest().routes()));
        routes.removeAll(routesToShard(NodeModules.calls(admin)
                .onMetadata(ShardOps.ROUTES, AdminOperation.EMPTY)
                .routes()));
        RestoreProgress.note(
                admin,
                new BackupOps.Omissions(
                        saved.name(), group, false, false, routes, original().readers()));
    }

    private List<String> routesToShard(Map<String, Route> routes) {
        return routes.keySet().stream()
                .filter(name -> routes.get(name).shards().contains(saved.name()))
                .sorted()
                .toList();
    }

    void reportArchives() {
        if (replacesOriginal && !saved.standby() && !original().archives().isEmpty()) {
            String places = String.join(", ", original().archives());
            new ProtectionLapses.EndedArchive(saved.name().value(), places, true).send(NodeModules.calls(admin));
        }
    }
}
