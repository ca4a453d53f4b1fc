package io.quorate.failover.backup;

import io.quorate.failover.backup.BackupManifest.SavedShard;
import io.quorate.failover.backup.BackupSteps.Step;
import io.quorate.statemachine.cluster.admin.DiskRoom;
import io.quorate.statemachine.cluster.admin.RestoredMessages;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.BackupOps;
import io.quorate.statemachine.cluster.protocol.BackupOps.Mark;
import io.quorate.statemachine.cluster.protocol.BackupOps.Stage;
import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.rpc.NodeSpaces;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.lineage.SavedFamily;
import io.quorate.statemachine.node.lineage.core.Family;
import io.quorate.statemachine.node.lineage.core.FamilyKey;
import io.quorate.statemachine.node.lineage.core.ShardRole;
import io.quorate.statemachine.node.lineage.core.Side;
import io.quorate.statemachine.node.ops.LineageOperations;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.health.DiskSpace.Need;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.wal.io.DiskErrors;
import io.quorate.wal.ship.LogLife;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Restores a backup. It first checks the cluster and reads the whole backup, and only then changes anything. */
final class BackupRestore implements RestoreSource<BackupResult> {
    private static final int ORIGINAL_NODES_ASKED = 3;

    private final ClusterAdmin admin;
    private final ClusterCalls calls;
    private final StoredBackup backup;
    private final RestoreOptions options;
    private final RestoreScope scope;
    private final BackupReport report;

    BackupRestore(ClusterAdmin admin, StoredBackup backup, RestoreOptions options, BackupReport report) {
        this.admin = admin;
        this.calls = NodeModules.calls(admin);
        this.backup = backup;
        this.options = options;
        this.scope = RestoreScope.of(backup, options);
        this.report = report;
    }

    /**
     * Holds the backup, checks the cluster and changes nothing there. Returns the steps that earlier runs have left, in their order. The hold
     * outlasts a failure after the first change, because the restore must then be repeated.
     */
    @Override
    public Plan plan() {
        List<SavedShard> chosen = scope.shards();
        if (admin.cluster().isEmpty()) {
            calls.nodes(calls.deadline()); // The first answer names the cluster.
        }
        BackupHold hold = BackupHold.ofRestore(
                backup.place(),
                backup.number(),
                admin.cluster().orElseThrow(),
                chosen.stream().map(SavedShard::name).toList());
        Runnable giveUp = take(hold) ? () -> {} : hold::release;
        try {
            return planFor(chosen, giveUp, hold::release);
        } catch (AdminException | BackupException e) {
            if (!(e instanceof AdminException failure && Attempts.mayPass(failure))) {
                giveUp.run();
            }
            throw e;
        }
    }

    /** Returns whether an earlier attempt had the hold. */
    private boolean take(BackupHold hold) {
        try {
            return hold.take(System.currentTimeMillis(), BackupHold.OF_RESTORE, why -> {
                if (backup.manifest().scheduled()) {
                    report.warn("backup " + backup.number()
                            + " may expire during the restore, because the place takes no note: " + why);
                }
            });
        } catch (IOException e) {
            throw refusal(e);
        }
    }

    private Plan planFor(List<SavedShard> chosen, Runnable giveUp, Step release) {
        UUID id = scope.markId();
        List<Mark> allMarks =
                calls.onMetadata(BackupOps.MARKS, AdminOperation.EMPTY).marks();
        Map<ShardId, Mark> marks = allMarks.stream()
                .filter(mark -> mark.backup().equals(id))
                .collect(Collectors.toMap(Mark::shard, mark -> mark));
        Map<ShardId, ShardRecord> existing = calls.shards(calls.deadline()).stream()
                .collect(Collectors.toMap(record -> record.descriptor().shard(), record -> record));
        checkNoOtherRestore(chosen, allMarks, existing);
        RestoreTarget target = new RestoreTarget(calls.nodes(calls.deadline()));
        ClusterSettings settings = new ClusterSettings(admin, backup.manifest(), report);
        boolean withSettings = scope.isWhole() && !marks.containsKey(ShardId.METADATA);
        if (withSettings && marks.keySet().stream().noneMatch(existing::containsKey)) {
            settings.checkRoutes(existing.keySet());
        }
        boolean replacesOriginal = replacesOriginal(chosen);
        List<RestoredShard> shards = new ArrayList<>();
        for (SavedShard saved : chosen) {
            RestoredShard shard = new RestoredShard(
                    admin,
                    backup,
                    saved,
                    target,
                    report,
                    new RestoredProtection(admin, saved, report, scope, replacesOriginal));
            if (shard.plan(
                    Optional.ofNullable(existing.get(saved.name())), Optional.ofNullable(marks.get(saved.name())))) {
                shards.add(shard);
            }
        }
        if (!shards.isEmpty()) {
            settings.checkChosenRoutes(scope.routes(), existing.keySet());
        }
        checkRoom(shards, existing.keySet());
        List<Step> before = new ArrayList<>();
        before.add(() -> verify(shards, giveUp));
        boolean creates = shards.stream()
                .anyMatch(shard -> !existing.containsKey(shard.saved().name()));
        if (creates) {
            before.add(() -> target.nodes().forEach(this::checkNode)); // Placement could choose any of them.
        }
        // From this mark on, the status reports the restore.
        shards.stream().findFirst().ifPresent(first -> before.add(first::announce));
        if (withSettings) {
            before.add(() -> settings.restoreZones(target.nodes()));
        }
        before.add(() -> restoreLineage(existing.keySet()));
        before.add(() -> settings.noteSchedule(backup.place().toString(), replacesOriginal));

        List<Step> after = new ArrayList<>();
        if (withSettings) {
            UUID group = existing.get(ShardId.METADATA).descriptor().chunkGroupId();
            after.add(settings::restoreRoutes);
            after.add(settings::restoreFailover);
            after.add(() -> calls.onMetadata(BackupOps.MARK, new Mark(ShardId.METADATA, id, group, Stage.FINISHED, 0)));
        }
        scope.routes().forEach(route -> after.add(() -> settings.restoreChosenRoute(route.value())));
        for (RestoredShard shard : shards) {
            after.add(shard::configure);
            after.add(shard::finish);
        }
        if (options.name().isEmpty()) { // A copy under another name is in no route.
            // A shard that an earlier restore has finished does not go back with one that is created now.
            List<SavedShard> together =
                    creates ? shards.stream().map(RestoredShard::saved).toList() : chosen;
            after.add(() -> RestoredMessages.warning(calls, withoutTheirRoutes(together))
                    .ifPresent(report::warn));
        }
        if (!scope.isWhole()) {
            after.add(() -> settings.reportOmitted(scope.omittedRoutes(), !scope.isCopy()));
        }
        if (!backup.manifest().cluster().equals(admin.cluster().orElseThrow())) {
            after.add(this::warnOfOriginal);
        }
        after.add(release);
        return new Plan(before, shards, after);
    }

    /** Returns the primaries that may have messages, unless the verification has judged their whole route. */
    private List<ShardId> withoutTheirRoutes(List<SavedShard> chosen) {
        List<RouteGroup> judged = backup.groupsAmong(chosen);
        return chosen.stream()
                .filter(saved ->
                        !saved.standby() && saved.state().isPresent() && RouteGroup.mayHaveMessages(saved.descriptor()))
                .map(SavedShard::name)
                .filter(shard ->
                        judged.stream().noneMatch(group -> group.shards().contains(shard)))
                .toList();
    }

    /** The plan of each shard has checked that it fits alone. This adds up the shards that will share a node. */
    private void checkRoom(List<RestoredShard> shards, Set<ShardId> existing) {
        Map<Peer, Long> incomingBytes = new LinkedHashMap<>();
        for (RestoredShard shard : shards) {
            if (!existing.contains(shard.saved().name())) {
                shard.certainMembers()
                        .forEach(member ->
                                incomingBytes.merge(member, shard.saved().diskBytes(), Long::sum));
            }
        }
        NodeSpaces spaces = new DiskRoom(calls).spaces();
        incomingBytes.forEach((member, bytes) -> spaces.objection(member, Need.COPY, bytes, "the restored shards")
                .ifPresent(why -> {
                    throw DiskRoom.refusal(why, "restore fewer shards with --only");
                }));
    }

    /** A repetition without a number takes the newest backup, which need not be the one that the restore began with. */
    private void checkNoOtherRestore(List<SavedShard> chosen, List<Mark> marks, Map<ShardId, ShardRecord> existing) {
        for (Mark mark : marks) {
            boolean isUnfinished = mark.stage() != Stage.FINISHED
                    && !mark.backup().equals(scope.markId())
                    && chosen.stream().anyMatch(shard -> shard.name().equals(mark.shard()))
                    && Optional.ofNullable(existing.get(mark.shard()))
                            .filter(record -> record.descriptor().chunkGroupId().equals(mark.group()))
                            .isPresent();
            if (isUnfinished) {
                throw new AdminException(
                        AdminError.EXISTS,
                        "shard " + mark.shard() + " exists, and its restore from another source than backup "
                                + backup.number()
                                + " is unfinished; 'quorate status' shows how to finish or abort that");
            }
        }
    }

    /** Some shards of another cluster that still answers are taken for a test, which needs no protection. */
    private boolean replacesOriginal(List<SavedShard> chosen) {
        ClusterId origin = backup.manifest().cluster();
        return !scope.isCopy()
                && (chosen.size() == backup.manifest().shards().size()
                        || origin.equals(admin.cluster().orElseThrow())
                        || chosen.stream()
                                .flatMap(saved -> saved.descriptor().peers().stream())
                                .map(Peer::address)
                                .distinct()
                                .limit(ORIGINAL_NODES_ASKED)
                                .noneMatch(address -> clusterAt(address).equals(Optional.of(origin))));
    }

    /** Returns the cluster of the node at an address, if it answers and is not of this cluster. */
    private Optional<ClusterId> clusterAt(String address) {
        try {
            calls.call(address, NodeOps.HELLO, AdminOperation.EMPTY);
            return Optional.empty();
        } catch (AdminException e) {
            return calls.binding().foreignAt(address).filter(any -> e.kind() == AdminError.WRONG_CLUSTER);
        }
    }

    private void warnOfOriginal() {
        report.warn("the backup is of another cluster, " + backup.manifest().cluster()
                + ", which this restore does not stop; if that cluster still runs, it takes writes too");
    }

    /** Returns the outcome, which includes the shards that an earlier run has restored. */
    @Override
    public BackupResult result() {
        return report.result(backup, scope.shards());
    }

    /** This precedes the shards, which ask their standbys and successors before they take writes. */
    private void restoreLineage(Set<ShardId> existing) throws IOException {
        if (scope.isCopy()) {
            return;
        }
        List<SavedFamily> families = backup.manifest().lineage().stream()
                .filter(saved -> !existing.contains(saved.key().shard()))
                .filter(saved -> scope.isWhole()
                        || backup.manifest().lineage().stream()
                                .filter(chosen ->
                                        scope.chosen().contains(chosen.key().shard()))
                                .anyMatch(chosen -> chosen == saved || saved.precedes(chosen)))
                .collect(Collectors.toCollection(ArrayList::new));
        for (SavedShard saved : scope.shards()) {
            if (!existing.contains(saved.name())) {
                boolean demoted = isDemoted(saved);
                if (demoted) {
                    Side side = new Side(backup.manifest().cluster(), saved.name());
                    families.replaceAll(family -> family.afterDemotionOf(side));
                }
                if (demoted || !saved.standby()) {
                    standInForFamily(saved).ifPresent(families::add);
                }
            }
        }
        if (families.isEmpty()) {
            return;
        }
        calls.onMetadata(
                LineageOperations.ADOPT,
                new LineageOperations.Adopt(backup.manifest().cluster(), families),
                calls.deadline() + LineageOperations.ADOPTION.toNanos());
    }

    /** Returns true for a standby whose last timeline is its own. */
    private boolean isDemoted(SavedShard saved) throws IOException {
        if (!saved.standby() || saved.state().isEmpty()) {
            return false;
        }
        List<LogLife> timelines =
                backup.open(saved, bytes -> {}).manifest().history().lives();
        return !timelines.isEmpty()
                && timelines
                        .get(timelines.size() - 1)
                        .group()
                        .equals(saved.descriptor().groupId());
    }

    /** A primary of another cluster that has no family is found at the addresses of the backup's shards. */
    private Optional<SavedFamily> standInForFamily(SavedShard saved) throws IOException {
        BackupManifest manifest = backup.manifest();
        if (saved.state().isEmpty()
                || saved.descriptor().consensus().isMultiMaster()
                || RestoredProtection.hasFamily(manifest, saved)
                || manifest.cluster().equals(admin.cluster().orElseThrow())) {
            return Optional.empty();
        }
        List<String> addresses = Stream.concat(Stream.of(saved), manifest.shards().stream())
                .flatMap(shard -> shard.descriptor().peers().stream())
                .map(Peer::address)
                .toList();
        Family site = SavedFamily.siteOf(new Side(manifest.cluster(), saved.name()), addresses);
        return FamilyKey.of(
                        saved.name(), backup.open(saved, bytes -> {}).manifest().history())
                .map(key -> new SavedFamily(key, site, ShardRole.PRIMARY));
    }

    private void verify(List<RestoredShard> shards, Runnable giveUp) {
        try {
            backup.verify(
                    shards.stream()
                            .map(RestoredShard::saved)
                            .map(shard -> options.files() ? shard : shard.withoutFiles())
                            .toList(),
                    report);
        } catch (IOException e) {
            if (!BackupSteps.isInterrupt(e)) {
                giveUp.run();
            }
            throw refusal(e);
        }
    }

    @Override
    public String describe(IOException failure) {
        return unfinished(failure);
    }

    static String unfinished(IOException cause) {
        return DiskErrors.describe(cause)
                + "; the restore is unfinished, so repeat this command; if newer backups exist by then, name this one with --number";
    }

    /** Returns the failure for a backup that cannot be used. */
    static BackupException refusal(IOException cause) {
        return new BackupException(
                BackupException.Reason.REFUSED, DiskErrors.describe(cause) + "; nothing was changed", cause);
    }

    private void checkNode(NodeRecord node) {
        try {
            calls.eventually(
                    calls.deadline(),
                    "node " + node.node(),
                    () -> calls.call(node.as(Role.VOTER), NodeOps.HELLO, AdminOperation.EMPTY));
        } catch (AdminException e) {
            throw new AdminException(
                    e.error(),
                    "a restore needs all nodes, so start or remove " + node.node() + ": " + e.getMessage(),
                    e);
        }
    }
}
