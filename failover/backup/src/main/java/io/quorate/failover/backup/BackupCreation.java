package io.quorate.failover.backup;

import io.quorate.failover.backup.BackupManifest.SavedShard;
import io.quorate.failover.backup.CopyReceipts.Receipt;
import io.quorate.failover.backup.ShardInventory.Source;
import io.quorate.failover.procedure.calls.PolicyCalls;
import io.quorate.failover.procedure.calls.StoredPolicy;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.lineage.SavedFamily;
import io.quorate.statemachine.node.lineage.core.FamilyKey;
import io.quorate.statemachine.node.lineage.core.ShardRole;
import io.quorate.statemachine.node.ops.LineageOperations;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.wal.archive.ArchiveDamagedException;
import io.quorate.wal.io.DiskErrors;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Copies shards until the cluster's inventory is the same before and after, and then commits the backup. Shards that may exchange messages are
 * copied from one {@link RouteCut}.
 */
final class BackupCreation implements BackupProcedure.Copying {
    private static final int MAX_ROUNDS = 20;
    /** A restart of its node ends a copy, which is then started again. */
    private static final int MAX_FAILURES_IN_A_ROW = 3;

    private final ClusterAdmin admin;
    private final ClusterCalls calls;
    private final BackupPlace place;
    private final BackupReport report;
    private final Map<Source, Receipt> saved = new HashMap<>();
    private final boolean scheduled;
    private final Map<String, String> zones = new TreeMap<>();
    private Optional<StoredPolicy> failover = Optional.empty();
    private Optional<ScheduleDeclaration> schedule = Optional.empty();
    private BackupBase base;

    private int failures;

    /** @param scheduled whether the backup builds on the previous scheduled one, and expires */
    BackupCreation(ClusterAdmin admin, BackupPlace place, BackupReport report, boolean scheduled) {
        this.scheduled = scheduled;
        this.admin = admin;
        this.calls = NodeModules.calls(admin);
        this.place = place;
        this.report = report;
    }

    StoredBackup run() throws IOException {
        UUID id = UUID.randomUUID();
        int number = begin();
        BackupManifest manifest;
        try {
            manifest = copy(new CopyReceipts(place, number, id), id);
        } catch (IOException | RuntimeException e) {
            discard(place.folder(number).below(BackupPlace.DATA)); // This comes first, because the disk may be full.
            place.release(number);
            throw e;
        }
        StoredBackup backup = place.commit(number, manifest);
        CopyReceipts.deleteUnused(place, number);
        return backup;
    }

    static String failed(IOException cause) {
        return "the backup failed: " + DiskErrors.describe(cause);
    }

    /** Claims a number. */
    @Override
    public int begin() throws IOException {
        calls.nodes(calls.deadline()); // The first answer names the cluster.
        return place.begin(admin.cluster().orElseThrow());
    }

    private void readSettings() {
        calls.nodes(calls.deadline()).stream()
                .filter(node -> !node.zone().isEmpty())
                .forEach(node -> zones.put(node.node().value(), node.zone()));
        failover = new PolicyCalls(admin).find();
        try {
            schedule = calls.onMetadata(ScheduleOps.GET, AdminOperation.EMPTY).declaration();
        } catch (AdminException e) {
            if (e.kind() != AdminError.UNKNOWN_OPERATION) {
                throw e;
            }
        }
    }

    @Override
    public BackupManifest copy(CopyReceipts receipts, UUID id) throws IOException {
        return copy(receipts, id, BackupBase.none(receipts.startedMillis(System.currentTimeMillis())));
    }

    /** Copies the shards that have no receipt, and returns the manifest to commit. After a failure, the claim is still open. */
    BackupManifest copy(CopyReceipts receipts, UUID id, BackupBase earlier) throws IOException {
        base = earlier;
        readSettings();
        for (Receipt receipt : receipts.inherited()) {
            saved.put(receipt.source(), receipt);
            receipt.gaps().forEach(report::lacks);
        }
        ShardInventory inventory = copyAll(receipts);
        List<SavedFamily> lineage = lineageOf(inventory);
        report.checkNotStopped();
        inventory
                .loading()
                .forEach(shard -> report.lacks("shard " + shard + " is left out, because its restore is unfinished"));
        inventory.shards().stream()
                .filter(inventory::isBeingSplit)
                .forEach(shard ->
                        report.warn("shard " + shard.name() + " is being split; a restore returns to before that"));
        inventory.shards().stream()
                .filter(Source::restoring)
                .forEach(
                        shard -> report.lacks(
                                "shard " + shard.name()
                                        + " may lack routes, settings or striped files, because its restore is unfinished; repeat 'quorate backup restore' with the --number of its backup"));
        List<SavedShard> shards = inventory.shards().stream()
                .map(shard -> saved.get(shard).shard().withStandby(inventory.restoresAsStandby(shard)))
                .toList();
        return new BackupManifest(
                id,
                admin.cluster().orElseThrow(),
                base.startedMillis(),
                shards,
                inventory.routes(),
                zones,
                failover,
                lineage,
                report.gaps(),
                scheduled,
                schedule,
                Optional.empty(),
                provenRoutes(inventory));
    }

    private List<SavedFamily> lineageOf(ShardInventory inventory) {
        Map<FamilyKey, ShardRole> roles = new HashMap<>();
        inventory
                .shards()
                .forEach(shard -> FamilyKey.of(shard.name(), shard.history())
                        .ifPresent(key -> roles.put(key, shard.standby() ? ShardRole.STANDBY : ShardRole.PRIMARY)));
        return calls.onMetadata(LineageOperations.LIST, AdminOperation.EMPTY).items().stream()
                .map(item -> new SavedFamily(item.key(), item.family(), roles.getOrDefault(item.key(), ShardRole.NONE)))
                .toList();
    }

    private ShardInventory copyAll(CopyReceipts receipts) throws IOException {
        for (int round = 0; round < MAX_ROUNDS; ) {
            try {
                ShardInventory inventory = ShardInventory.read(calls);
                saved.keySet().retainAll(inventory.shards());
                for (RouteGroup group : inventory.groups()) {
                    if (cutOf(inventory.membersOf(group)).isEmpty()) {
                        copyTogether(inventory, group, receipts);
                    }
                }
                for (Source shard : inventory.shards()) {
                    if (!saved.containsKey(shard)) {
                        copy(inventory, List.of(shard), Optional.empty(), receipts);
                    }
                }
                if (inventory.equals(ShardInventory.read(calls))) {
                    return inventory;
                }
                report.progress("shards or routes have changed meanwhile");
                round++;
            } catch (AdminException e) {
                // Other errors are final, or were retried until the timeout already.
                if (!Set.of(AdminError.FAILED, AdminError.UNKNOWN_SHARD).contains(e.kind())
                        || ++failures == MAX_FAILURES_IN_A_ROW) {
                    throw e;
                }
                report.progress(e.getMessage() + "; trying again");
            }
        }
        throw new IOException(
                "shards or routes changed during each of " + MAX_ROUNDS + " attempts; repeat the backup later");
    }

    /** Returns the cut from which all members of a group were copied. Copies of different cuts do not add up. */
    private Optional<RouteCut.Mark> cutOf(List<Source> members) {
        return RouteCut.Mark.sharedBy(members.stream()
                .map(member -> Optional.ofNullable(saved.get(member)).flatMap(Receipt::cut))
                .toList());
    }

    /** Does nothing if no member's application has messages. */
    private void copyTogether(ShardInventory inventory, RouteGroup group, CopyReceipts receipts) throws IOException {
        List<Source> members = inventory.membersOf(group);
        report.progress("fixing the states of " + group);
        boolean ofStandbys = members.stream().anyMatch(inventory::restoresAsStandby);
        try (RouteCut cut = new RouteCut(calls, group)) {
            cut.take(ofStandbys, () -> {
                report.checkNotStopped();
                if (!inventory.equals(ShardInventory.read(calls))) {
                    throw new AdminException(AdminError.FAILED, "shards or routes have changed meanwhile");
                }
            });
            if (cut.mark().isPresent()) {
                copy(inventory, members, Optional.of(cut), receipts);
            }
        } catch (ArchiveDamagedException e) {
            if (Collections.disjoint(base.shards().keySet(), group.shards())) {
                throw e;
            }
            report.warn("an earlier backup of " + group + " is damaged, so this one is a full copy: " + e.getMessage());
            base = base.without(group.shards());
            copyTogether(inventory, group, receipts);
        }
    }

    /** Copies all these shards or none. */
    private void copy(ShardInventory inventory, List<Source> shards, Optional<RouteCut> cut, CopyReceipts receipts)
            throws IOException {
        BackupFolder backup = place.folder(receipts.number());
        saved.keySet().removeAll(shards);
        List<String> paths = new ArrayList<>();
        List<SavedShard> copies = new ArrayList<>();
        try {
            for (Source shard : shards) {
                report.progress("copying shard " + shard.name() + " (" + (saved.size() + copies.size() + 1) + " of "
                        + inventory.shards().size() + ")");
                String path = receipts.nextPath(shard.name());
                paths.add(path);
                copies.add(new ShardBackup(
                                admin,
                                scheduled ? backup.place() : backup,
                                scheduled ? backup.prefix() + path : path,
                                report,
                                scheduled,
                                base)
                        .from(cut.filter(taken -> taken.hasFixed(shard.name())))
                        .copy(shard.name()));
            }
        } catch (IOException | AdminException e) {
            paths.forEach(path -> discard(backup.below(path)));
            throw e;
        }
        for (int i = 0; i < shards.size(); i++) {
            Receipt receipt = new Receipt(
                    receipts.run(),
                    base.startedMillis(),
                    shards.get(i),
                    copies.get(i),
                    report.gaps(),
                    cut.flatMap(RouteCut::mark));
            receipts.add(paths.get(i), receipt);
            saved.put(receipt.source(), receipt);
        }
        failures = 0;
    }

    /** Warns of the others. */
    private List<String> provenRoutes(ShardInventory inventory) {
        List<String> proven = new ArrayList<>();
        for (RouteGroup group : inventory.groups()) {
            Optional<RouteCut.Mark> cut = cutOf(inventory.membersOf(group));
            cut.flatMap(RouteCut.Mark::doubt).map(group::unproven).ifPresent(report::warn);
            if (cut.filter(RouteCut.Mark::proven).isPresent()) {
                proven.addAll(group.routes());
            }
        }
        return proven;
    }

    private void discard(BackupFolder unused) {
        try {
            unused.clear();
        } catch (IOException e) {
            report.warn("unused objects stay in " + unused + ": " + DiskErrors.describe(e));
        }
    }
}
