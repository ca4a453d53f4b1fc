package io.quorate.failover.backup;

import io.quorate.failover.backup.BackupManifest.SavedShard;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ClusterId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Makes one scheduled backup. It may be killed at any point, and may overlap with a run of another node.
 *
 * <ol>
 *   <li>It claims a number, or continues the claim of an earlier leader. From then on, no earlier backup loses an object.
 *   <li>It chooses the newest backup to build on, unless that is known to be damaged.
 *   <li>It copies the shards, and pins that backup if one of them has gone back in time.
 *   <li>The metadata confirms the schedule, and counts the commit.
 *   <li>It writes the manifest, which is the point of no return.
 * </ol>
 */
final class ScheduledRun {
    /** An older run begins again, because a lifecycle rule of the storage could soon delete what it builds on. */
    private static final Duration MAX_RESUMED_AGE = Duration.ofDays(1);

    /** What a schedule needs of its cluster. The methods throw an {@link AdminException} if the cluster fails. */
    interface Cluster {
        ClusterId id();

        long nowMillis();

        /** Returns whether this node is stopping, or knows that it no longer leads the metadata. */
        boolean isDeposed();

        /** Writes the data of a backup, and returns its manifest. */
        BackupManifest copy(BackupPlace place, CopyReceipts receipts, BackupBase base, BackupReport report)
                throws IOException;

        /** Fails unless this node leads the metadata, and the schedule is still the cluster's. */
        ScheduleOps.Permit confirm(ScheduleOps.Confirm seen);
    }

    private ScheduledRun() {}

    static BackupResult run(Cluster cluster, BackupPlace place, ScheduleState state, BackupReport report)
            throws IOException {
        StoredSchedule schedule = state.schedule().orElseThrow();
        CopyReceipts receipts = claim(cluster, place, state);
        int number = receipts.number();
        long startedMillis = receipts.startedMillis(cluster.nowMillis());
        BackupManifest manifest;
        try {
            PlaceListing listing = PlaceListing.of(place.root());
            Optional<StoredBackup> newest = newestBefore(number, cluster.id(), place, listing);
            Optional<BackupManifest> previous = newest.map(StoredBackup::manifest);
            BackupBase base = previous.filter(backup -> !isDamaged(backup, listing))
                    .map(backup -> BackupBase.of(backup, listing, startedMillis))
                    .orElse(BackupBase.none(startedMillis));
            BackupManifest copied = cluster.copy(place, receipts, base, report);
            if (newest.isPresent()) {
                pinIfWentBack(newest.get(), copied, cluster.nowMillis());
            }
            ScheduleOps.Permit permit = cluster.confirm(ScheduleOps.Confirm.of(
                    schedule.wanted(),
                    previous.flatMap(BackupManifest::succession).orElse(BackupManifest.Succession.NONE),
                    previous.flatMap(BackupManifest::schedule),
                    true));
            manifest = copied.following(
                    new BackupManifest.Succession(permit.series(), permit.sequence()), state.declaration());
        } catch (IOException | RuntimeException e) {
            boolean hasSuccessor = cluster.isDeposed()
                    || e instanceof AdminException refusal && refusal.kind() == AdminError.NOT_LEADER;
            if (!hasSuccessor) {
                release(place, number);
            }
            throw e;
        }
        StoredBackup backup = place.commit(number, manifest);
        CopyReceipts.deleteUnused(place, number);
        return report.result(backup, manifest.shards());
    }

    private static CopyReceipts claim(Cluster cluster, BackupPlace place, ScheduleState state) throws IOException {
        StoredSchedule schedule = state.schedule().orElseThrow();
        int used =
                state.ledger().place().kept().stream().reduce(schedule.history().number(), Math::max);
        long nowMillis = cluster.nowMillis();
        PlaceListing listing = PlaceListing.of(place.root());
        int newest = listing.folders().keySet().stream().reduce(0, Math::max);
        Optional<CopyReceipts> resumed = CopyReceipts.resume(place, listing, newest, schedule.id(), true)
                .filter(found ->
                        newest > used && nowMillis - found.startedMillis(nowMillis) < MAX_RESUMED_AGE.toMillis());
        return resumed.isPresent()
                ? resumed.get()
                : new CopyReceipts(place, place.beginScheduled(cluster.id(), used), schedule.id());
    }

    /** An open claim would keep {@code backup delete} from freeing room, so a cancelled run ends its own too. */
    private static void release(BackupPlace place, int number) {
        boolean interrupted = Thread.interrupted();
        place.release(number);
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private static Optional<StoredBackup> newestBefore(
            int claimed, ClusterId cluster, BackupPlace place, PlaceListing listing) throws IOException {
        for (int number : listing.folders().headMap(claimed, false).descendingKeySet()) {
            Set<String> names = listing.folders().get(number);
            if (names.contains(BackupPlace.MANIFEST) && !names.contains(BackupPlace.EXPIRED)) {
                Optional<StoredBackup> found = place.readIfUsable(number)
                        .filter(backup -> backup.manifest().scheduled()
                                && backup.manifest().cluster().equals(cluster));
                if (found.isPresent()) {
                    return found;
                }
            }
        }
        return Optional.empty();
    }

    private static void pinIfWentBack(StoredBackup previous, BackupManifest next, long nowMillis) throws IOException {
        Map<ShardId, SavedShard> now =
                next.shards().stream().collect(Collectors.toMap(SavedShard::name, shard -> shard));
        for (SavedShard shard : previous.manifest().shards()) {
            if (now.containsKey(shard.name()) && ShardExtent.wentBack(shard, now.get(shard.name()))) {
                previous.place()
                        .putIfAbsent(
                                PlaceNote.pin(
                                                previous.number(),
                                                previous.manifest().id(),
                                                shard.name(),
                                                nowMillis)
                                        .name(),
                                Bytes.EMPTY);
            }
        }
    }

    private static boolean isDamaged(BackupManifest backup, PlaceListing listing) {
        return listing.notes().stream()
                .filter(note -> note.isCheck() && note.id().equals(backup.id()))
                .max(Comparator.comparingLong(PlaceNote::millis))
                .filter(note -> note.kind() == PlaceNote.Kind.DAMAGED)
                .isPresent();
    }
}
