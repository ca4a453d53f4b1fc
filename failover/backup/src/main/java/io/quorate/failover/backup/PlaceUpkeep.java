package io.quorate.failover.backup;

import io.quorate.failover.backup.PlaceSurvey.State;
import io.quorate.failover.backup.ScheduleLedger.PlaceReport;
import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.topology.ClusterId;
import io.quorate.topology.ShardId;
import io.quorate.wal.io.DiskErrors;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Maintains the place of one schedule, after each run and between runs. Not thread-safe.
 *
 * <ol>
 *   <li>It surveys the place, and then lets the metadata confirm that this node runs the schedule.
 *   <li>It ends the claims of earlier runs, and pins the backups of striped files that the cluster has lost.
 *   <li>It reads some objects back.
 *   <li>It deletes what has expired, and reports what is damaged or gone.
 * </ol>
 */
final class PlaceUpkeep {
    private static final int PERIODS_BETWEEN_READINGS = 10;
    private static final Duration MIN_BETWEEN_READINGS = Duration.ofSeconds(20);
    private static final Duration MAX_BETWEEN_READINGS = Duration.ofDays(7);

    /**
     * @param backups the cluster's scheduled ones that stay, the oldest first
     * @param isBehind whether more is waiting to be read back
     */
    record Outcome(PlaceReport report, List<BackupCondition> backups, boolean isBehind) {}

    private final ReadBack readBack = new ReadBack();
    private Optional<PlaceSurvey> last = Optional.empty();
    private long manifestsReadMillis;

    /**
     * Checks that the node sees the schedule's place. A rule of the storage may delete the marker and the owner for their age, so they are
     * written again if the schedule's latest backup is there. An empty directory may be a lost mount.
     */
    static void recognize(BackupPlace place, StoredSchedule schedule, ClusterId cluster) throws IOException {
        if (!place.hasMarker(BackupPlace.Purpose.SCHEDULE, schedule.id())) {
            if (PlaceSurvey.of(place).scheduledBy(cluster).stream()
                    .noneMatch(backup -> backup.number() >= schedule.history().number())) {
                throw new BackupException(
                        BackupException.Reason.REFUSED,
                        "neither the schedule's marker nor its latest backup can be read there; all voters of meta need the same"
                                + " storage, mounted at the same path, and the same archiveKey. If the place was emptied, repeat"
                                + " 'quorate backup schedule' with the place");
            }
            PlaceOwner.take(place.root(), cluster);
            place.writeMarker(BackupPlace.Purpose.SCHEDULE, schedule.id());
        }
    }

    /**
     * @param before the report that the metadata has
     * @param afterRun whether to read all manifests, even if the place has the same objects as at the last call
     * @param readBytes how much to read back
     */
    Outcome tend(
            ScheduledRun.Cluster cluster,
            BackupPlace place,
            StoredSchedule schedule,
            PlaceReport before,
            boolean afterRun,
            long readBytes)
            throws IOException {
        boolean isRecent = Math.abs(cluster.nowMillis() - manifestsReadMillis) < readingMillis(schedule);
        Optional<PlaceSurvey> earlier = last.filter(any -> !afterRun && isRecent);
        manifestsReadMillis = earlier.isPresent() ? manifestsReadMillis : cluster.nowMillis();
        last = Optional.empty();
        PlaceSurvey survey = earlier.isPresent() ? earlier.get().unlessChanged() : PlaceSurvey.of(place);
        List<SurveyedBackup> own = survey.scheduledBy(cluster.id());
        Optional<SurveyedBackup.Contents> newest =
                own.stream().reduce((older, newer) -> newer).map(SurveyedBackup::contents);
        ScheduleOps.Permit permit = cluster.confirm(ScheduleOps.Confirm.of(
                schedule.wanted(),
                newest.map(SurveyedBackup.Contents::succession).orElse(BackupManifest.Succession.NONE),
                newest.flatMap(SurveyedBackup.Contents::schedule),
                false));
        PlaceOwner.of(place.root()).ifPresent(owner -> PlaceOwner.require(place.root(), owner, cluster.id()));
        survey.numbers(State.OPEN).forEach(place::release);
        pinLostFiles(survey, own, permit.losses(), cluster.nowMillis());

        Optional<String> unread = Optional.empty();
        boolean isBehind = false;
        try {
            isBehind = readBack.advance(survey, cluster.id(), readBytes, readingMillis(schedule), cluster.nowMillis());
        } catch (IOException e) {
            // A full place may take no note, and needs its expiry all the more.
            unread = Optional.of("its backups cannot be read back: " + DiskErrors.describe(e));
        }

        own = survey.scheduledBy(cluster.id());
        ExpiryPlan plan = ExpiryPlan.of(own, schedule.keep(), cluster.nowMillis());
        Optional<String> undeleted = before.undeleted();
        SortedMap<Integer, String> damage = damageOf(survey, own, before, schedule.keep());
        List<Integer> expired = new ArrayList<>();
        if (!earlier.equals(Optional.of(survey))
                && survey.numbers(State.UNREADABLE).isEmpty()) {
            expired.addAll(plan.expired());
            expired.addAll(leftovers(survey, before, damage.keySet()));
            PlaceSweep sweep = new PlaceSweep(survey, cluster.nowMillis());
            // A mark stays until the metadata has stopped expecting its backup, or a crash here would make that look
            // lost.
            sweep.run(expired, plan.firstKept(), Set.copyOf(before.kept()));
            undeleted = sweep.failure();
        }
        damage.keySet().removeAll(expired);
        last = Optional.of(survey);
        List<BackupCondition> kept = survey.conditions(cluster.nowMillis()).stream()
                .filter(found ->
                        found.backup().scheduled() && found.backup().cluster().equals(cluster.id()))
                .filter(found -> !expired.contains(found.backup().number()))
                .toList();
        return new Outcome(report(kept, damage, plan, before, unread, undeleted), kept, isBehind);
    }

    /** Returns after how long an object is read back again. */
    static long readingMillis(StoredSchedule schedule) {
        return Math.max(
                MIN_BETWEEN_READINGS.toMillis(),
                Math.min(MAX_BETWEEN_READINGS.toMillis(), PERIODS_BETWEEN_READINGS * schedule.everyMillis()));
    }

    /** The operator must delete a destroyed file before backups go on, and later ones cannot tell that from any other deletion. */
    private static void pinLostFiles(
            PlaceSurvey survey, List<SurveyedBackup> own, List<PossibleLoss> losses, long nowMillis)
            throws IOException {
        for (PossibleLoss loss : losses) {
            Optional<SurveyedBackup> holder = own.stream()
                    .filter(backup -> backup.isGood() && backup.info().started().toEpochMilli() <= loss.timeMillis())
                    .filter(backup -> Optional.ofNullable(
                                    backup.contents().shards().get(loss.shard()))
                            .filter(shard ->
                                    loss.file().filter(shard.files()::contains).isPresent())
                            .isPresent())
                    .reduce((older, newer) -> newer);
            if (holder.isPresent()
                    && survey.notesOf(holder.get().number()).stream()
                            .noneMatch(note -> note.pins(loss.shard())
                                    && note.id().equals(holder.get().contents().id()))) {
                survey.write(PlaceNote.pin(
                        holder.get().number(), holder.get().contents().id(), loss.shard(), nowMillis));
            }
        }
    }

    /** Returns the causes by number. A backup that is gone counts for as long as it would have stayed. */
    private static SortedMap<Integer, String> damageOf(
            PlaceSurvey survey, List<SurveyedBackup> own, PlaceReport before, int keep) {
        SortedMap<Integer, String> damage = new TreeMap<>();
        own.forEach(backup -> backup.damage().ifPresent(why -> damage.put(backup.number(), why)));
        survey.numbers(State.UNREADABLE)
                .forEach(number -> damage.put(
                        number, survey.failures().get(number).getMessage() + "; nothing expires until it is deleted"));
        Set<Integer> accountedFor = Set.copyOf(survey.numbers(State.COMMITTED, State.EXPIRED, State.UNREADABLE));
        List<Integer> gone = before.kept().stream()
                .filter(number -> !accountedFor.contains(number))
                .toList();
        NavigableSet<Integer> due = new TreeSet<>(gone);
        own.stream().filter(SurveyedBackup::isGood).forEach(backup -> due.add(backup.number()));
        Set<Integer> recent = due.descendingSet().stream().limit(keep).collect(Collectors.toSet());
        gone.stream()
                .filter(number -> recent.contains(number) || before.watched().contains(number))
                .forEach(number -> damage.put(
                        number, "it has vanished from the place; check the storage and its lifecycle rules"));
        // The schedule may have been set again since it knew what such a backup held.
        survey.numbers(State.WITHOUT_MANIFEST).stream()
                .filter(number -> damage.containsKey(number)
                        || !before.kept().contains(number)
                        || before.damaged().contains(number))
                .filter(survey::wasScheduled)
                .forEach(number -> damage.put(number, "its manifest is missing; put that back, or delete the backup"));
        return damage;
    }

    /** Returns the schedule's backups that have lost their manifest, and would have expired by now. */
    private static List<Integer> leftovers(PlaceSurvey survey, PlaceReport before, Set<Integer> reported) {
        return survey.numbers(State.WITHOUT_MANIFEST).stream()
                .filter(number -> before.kept().contains(number) && !reported.contains(number))
                .toList();
    }

    private static PlaceReport report(
            List<BackupCondition> kept,
            SortedMap<Integer, String> damage,
            ExpiryPlan plan,
            PlaceReport before,
            Optional<String> unread,
            Optional<String> undeleted) {
        SortedSet<Integer> expected = new TreeSet<>(damage.keySet());
        SortedMap<Integer, List<ShardId>> lastCopies = new TreeMap<>(plan.lastCopies());
        SortedSet<Integer> lostCopies = new TreeSet<>(before.watched());
        lostCopies.retainAll(damage.keySet());
        for (BackupCondition found : kept) {
            expected.add(found.backup().number());
            lostCopies.remove(found.backup().number());
            if (found.damage().isPresent() && !found.lastCopyOf().isEmpty()) {
                lastCopies.put(found.backup().number(), found.lastCopyOf());
            }
        }
        return new PlaceReport(
                List.copyOf(expected),
                List.copyOf(damage.keySet()),
                damage.isEmpty() ? Optional.empty() : Optional.of(damage.get(damage.lastKey())),
                List.copyOf(lastCopies.keySet()),
                lastCopies.values().stream().flatMap(List::stream).distinct().toList(),
                List.copyOf(lostCopies),
                unread,
                before.unwritable(),
                undeleted);
    }
}
