package io.quorate.failover.backup;

import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ClusterId;
import java.io.IOException;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;

/**
 * Makes one scheduled backup. It may be killed at any point, and may overlap with a run of another node.
 *
 * <ol>
 *   <li>It claims a number. From then on, no earlier backup loses an object.
 *   <li>It chooses the newest backup to build on, unless that is known to be damaged.
 *   <li>It copies the shards.
 *   <li>The metadata confirms the schedule, and counts the commit.
 *   <li>It writes the manifest, which is the point of no return.
 * </ol>
 */
final class ScheduledRun {
    /** What a schedule needs of its cluster. The methods throw an {@link AdminException} if the cluster fails. */
    interface Cluster {
        ClusterId id();

        long nowMillis();

        /** Writes the data of a backup, and returns its manifest. */
        BackupManifest copy(BackupPlace place, int number, BackupBase base, BackupReport report) throws IOException;

        /** Fails unless this node leads the metadata, and the schedule is still the cluster's. */
        ScheduleOps.Permit confirm(ScheduleOps.Confirm seen);
    }

    private ScheduledRun() {}

    static BackupResult run(Cluster cluster, BackupPlace place, ScheduleState state, BackupReport report)
            throws IOException {
        StoredSchedule schedule = state.schedule().orElseThrow();
        long startedMillis = cluster.nowMillis();
        int number = place.beginScheduled(
                cluster.id(),
                state.ledger().place().kept().stream().reduce(schedule.history().number(), Math::max));
        BackupManifest manifest;
        try {
            PlaceListing listing = PlaceListing.of(place.root());
            Optional<BackupManifest> previous = Optional.empty();
            BackupBase base = BackupBase.none(startedMillis);
            for (int earlier : listing.folders().headMap(number, false).descendingKeySet()) {
                previous = scheduledBy(cluster.id(), place, earlier, listing);
                if (previous.isPresent()) {
                    base = isDamaged(previous.get(), listing)
                            ? base
                            : BackupBase.of(previous.get(), listing, startedMillis);
                    break;
                }
            }
            BackupManifest copied = cluster.copy(place, number, base, report);
            ScheduleOps.Permit permit = cluster.confirm(ScheduleOps.Confirm.of(
                    schedule.wanted(),
                    previous.flatMap(BackupManifest::succession).orElse(BackupManifest.Succession.NONE),
                    previous.flatMap(BackupManifest::schedule),
                    true));
            manifest = copied.following(
                    new BackupManifest.Succession(permit.series(), permit.sequence()), state.declaration());
        } catch (IOException | RuntimeException e) {
            release(place, number);
            throw e;
        }
        StoredBackup backup = place.commit(number, manifest);
        return report.result(backup, manifest.shards());
    }

    /** An open claim would keep {@code backup delete} from freeing room, so a cancelled run ends its own too. */
    private static void release(BackupPlace place, int number) {
        boolean interrupted = Thread.interrupted();
        place.release(number);
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private static Optional<BackupManifest> scheduledBy(
            ClusterId cluster, BackupPlace place, int number, PlaceListing listing) throws IOException {
        Set<String> names = listing.folders().get(number);
        if (!names.contains(BackupPlace.MANIFEST) || names.contains(BackupPlace.EXPIRED)) {
            return Optional.empty();
        }
        try {
            return place.readUnlessAbandoned(number)
                    .map(StoredBackup::manifest)
                    .filter(manifest ->
                            manifest.scheduled() && manifest.cluster().equals(cluster));
        } catch (UnusableManifestException e) {
            return Optional.empty(); // The check of the place reports it.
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
