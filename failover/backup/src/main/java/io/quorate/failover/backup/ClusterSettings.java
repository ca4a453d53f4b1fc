package io.quorate.failover.backup;

import io.quorate.failover.procedure.calls.PolicyCalls;
import io.quorate.failover.procedure.calls.StoredPolicy;
import io.quorate.statemachine.cluster.admin.MessageSenders;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.topology.Zones;
import io.quorate.topology.route.Route;
import io.quorate.topology.route.SendingRoutes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Restores zones, routes and the failover policy. It keeps whatever the cluster has set already. */
record ClusterSettings(ClusterAdmin admin, BackupManifest manifest, BackupReport report) {
    void restoreZones(List<NodeRecord> nodes) {
        for (NodeRecord node : nodes) {
            String zone = manifest.zones().getOrDefault(node.node().value(), "");
            if (node.zone().isEmpty() && !zone.isEmpty()) {
                admin.typed().placeNode(node.node(), zone);
            } else if (node.zone().isEmpty() && !manifest.zones().isEmpty()) {
                report.warn("the backup has no zone for node " + node.node() + "; set one with 'quorate nodes zone'");
            }
        }
    }

    /** @throws BackupException if the name of a route is in other use, or another route would divert messages */
    void checkRoutes(Set<ShardId> shards) {
        checkRoutes(manifest.routes(), shards, "restore onto a new cluster, or choose shards with --only");
    }

    /** The same for the routes that {@code --only} names. */
    void checkChosenRoutes(List<ShardId> names, Set<ShardId> shards) {
        for (ShardId name : names) {
            Route route = manifest.routes().get(name.value());
            checkRoutes(
                    Map.of(name.value(), route),
                    shards,
                    "restore onto a new cluster, or restore each of the shards " + route.shards()
                            + " under another name, with --only SHARD --as NAME");
        }
    }

    private void checkRoutes(Map<String, Route> restored, Set<ShardId> shards, String advice) {
        Map<String, Route> last = routes().last();
        restored.forEach((name, route) -> {
            if (shards.contains(new ShardId(name))
                    || !last.getOrDefault(name, route).equals(route)) {
                throw new BackupException(
                        BackupException.Reason.REFUSED,
                        "the backup has the route " + name + ", and the cluster uses that name otherwise; " + advice);
            }
        });
        Map<String, Route> present = routes().routes();
        Map<String, Route> after = new TreeMap<>(present);
        after.putAll(restored);
        manifest.shards().stream()
                .map(BackupManifest.SavedShard::descriptor)
                .filter(MessageSenders::maySend)
                .map(ShardDescriptor::shard)
                .filter(shard -> restored.equals(manifest.routes())
                        || restored.values().stream()
                                .anyMatch(route -> route.shards().contains(shard)))
                .filter(shard -> new SendingRoutes(shard, restored)
                        .conflictAfter(new SendingRoutes(shard, after))
                        .isPresent())
                .findFirst()
                .ifPresent(shard -> {
                    throw new BackupException(
                            BackupException.Reason.REFUSED,
                            "the cluster's routes "
                                    + new SendingRoutes(shard, present).byName().keySet() + " name shard " + shard
                                    + ", and would divert any messages that it sends by the backup's routes; delete them, or restore onto a new cluster");
                });
    }

    private ShardOps.Routes routes() {
        return NodeModules.calls(admin).onMetadata(ShardOps.ROUTES, AdminOperation.EMPTY);
    }

    void restoreRoutes() {
        ShardOps.Routes now = routes();
        manifest.routes().keySet().forEach(name -> restoreRoute(name, now, false));
    }

    /** Also brings back a route that the cluster has ended, if it divided the keys as in the backup, so that no client has another division. */
    void restoreChosenRoute(String name) {
        restoreRoute(name, routes(), true);
    }

    private void restoreRoute(String name, ShardOps.Routes now, boolean evenIfEnded) {
        Route route = manifest.routes().get(name);
        Optional<Route> last = Optional.ofNullable(now.last().get(name));
        if (route.equals(now.routes().get(name))) {
            return;
        }
        if (last.isEmpty() || evenIfEnded && last.get().equals(route)) {
            NodeModules.calls(admin)
                    .onMetadata(
                            ShardOps.CHANGE_ROUTE,
                            new ShardOps.Reroute(name, false, last, Optional.of(route), List.of()));
        } else {
            report.warn("route " + name + " was changed or ended in this cluster, and stays so");
        }
    }

    /**
     * Says which settings a restore of some shards has left out.
     *
     * @param routes those of the backup that lead to the restored shards
     */
    void reportOmitted(List<String> routes, boolean replacesOriginal) {
        ShardOps.Routes now = routes();
        for (String name : routes) {
            Route saved = manifest.routes().get(name);
            if (!saved.equals(now.routes().get(name))) {
                boolean mayBeNamed = now.last().getOrDefault(name, saved).equals(saved);
                report.warn("route " + name + " led to " + saved.shards()
                        + ", and --only restores no route that it does not name; "
                        + (mayBeNamed ? "name it, or set it" : "it has changed since, so check it, and set it")
                        + " with 'quorate topology apply'");
            }
        }
        boolean hadSettings = !manifest.zones().isEmpty()
                || manifest.failover()
                        .filter(policy -> !policy.equals(StoredPolicy.DEFAULT))
                        .isPresent();
        if (replacesOriginal && hadSettings && !admin.cluster().equals(Optional.of(manifest.cluster()))) {
            report.warn("--only restores neither the zones nor the failover policy; a restore without it adds them,"
                    + " with the routes and the other shards");
        }
    }

    /**
     * A schedule is not restored into another cluster, because its place belongs to the original, which may still run.
     *
     * @param replacesOriginal whether the status reports the missing schedule until the operator sets or removes one
     */
    void noteSchedule(String place, boolean replacesOriginal) {
        // A scheduled backup of release 0.4 does not have the values of its schedule.
        ScheduleOps.Wanted assumed = new ScheduleOps.Wanted(
                new ScheduleOps.Marker(manifest.id(), place),
                BackupSchedule.DEFAULT_EVERY.toMillis(),
                BackupSchedule.DEFAULT_KEEP);
        Optional<ScheduleDeclaration> original = manifest.schedule()
                .or(() -> Optional.of(new ScheduleDeclaration(manifest.startedMillis(), Optional.of(assumed)))
                        .filter(any -> manifest.scheduled()));
        if (original.isEmpty() || manifest.cluster().equals(admin.cluster().orElseThrow())) {
            return;
        }
        ClusterCalls calls = NodeModules.calls(admin);
        try {
            if (calls.onMetadata(ScheduleOps.GET, AdminOperation.EMPTY)
                    .schedule()
                    .isPresent()) {
                return;
            }
            if (replacesOriginal) {
                calls.onMetadata(ScheduleOps.LAPSE, original.get());
            }
        } catch (AdminException e) {
            if (e.kind() != AdminError.UNKNOWN_OPERATION) {
                throw e;
            }
        }
        report.warn(
                "the backup schedule is not restored, so this cluster makes no backups; run 'quorate backup schedule' with a new place");
    }

    void restoreFailover() {
        StoredPolicy wanted = manifest.failover().map(this::forNewMachines).orElse(StoredPolicy.DEFAULT);
        if (wanted.equals(StoredPolicy.DEFAULT)) {
            return;
        }
        PolicyCalls policy = new PolicyCalls(admin);
        if (policy.find().isEmpty()) {
            report.warn("the failover policy is not restored, because the nodes do not run failover");
        } else if (!policy.update(now -> now.equals(StoredPolicy.DEFAULT) ? wanted : now, Optional.empty())
                .equals(wanted)) {
            report.warn("the cluster keeps its own failover policy, which differs from that of the backup");
        }
    }

    private StoredPolicy forNewMachines(StoredPolicy saved) {
        StoredPolicy policy = saved.forOtherNodes(admin.typed().nodes().stream()
                .flatMap(node -> Stream.of(node.zone(), Zones.datacentreOf(node.zone())))
                .toList());
        if (!policy.equals(saved)) {
            report.warn(
                    "the failover policy is restored without its spares, its maintenance, and preferred zones that have no node");
        }
        return policy;
    }
}
