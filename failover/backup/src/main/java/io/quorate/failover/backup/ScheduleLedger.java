package io.quorate.failover.backup;

import io.quorate.statemachine.cluster.metadata.AdminJson.IfSet;
import io.quorate.topology.ShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The metadata's document {@code backup/ledger}: what the cluster knows beyond its {@link StoredSchedule}. Release 0.4 would drop unknown
 * fields from that one, and leaves this one alone. Pure.
 *
 * @param declaredMillis that of the latest {@link ScheduleDeclaration}
 * @param series that of the next backup
 * @param commits how many the latest settings of the schedule were allowed, the most recently used last
 * @param lapsed the schedule of a cluster whose shards were restored or promoted here, until this one gets its own
 */
public record ScheduleLedger(
        long declaredMillis,
        long series,
        List<Commits> commits,
        Optional<ScheduleOps.Wanted> lapsed,
        PlaceReport place) {
    static final String KEY = "backup/ledger";
    static final ScheduleLedger NONE = new ScheduleLedger(0, 0, List.of(), Optional.empty(), PlaceReport.NONE);

    /** A backup of a setting that is forgotten stays longer than it has to. */
    private static final int MAX_SETTINGS = 64;

    /** Each setting of the schedule has a count of its own, so that commits to one place never hide those to another. */
    public record Commits(UUID marker, long count) {}

    /**
     * What the latest check of the schedule's place has found.
     *
     * @param kept the scheduled backups that should be there
     * @param damaged those that cannot be restored, or have vanished
     * @param damage the cause for the newest of those
     * @param lastCopies those that stay beyond their time, because they may hold writes that the cluster has lost
     * @param lastCopyOf the shards of those writes
     * @param lostCopies the last copies that have vanished
     * @param unusable why the latest check failed
     * @param unwritable why the place failed the latest run
     * @param undeleted why expired backups take up room
     */
    public record PlaceReport(
            @IfSet List<Integer> kept,
            @IfSet List<Integer> damaged,
            Optional<String> damage,
            @IfSet List<Integer> lastCopies,
            @IfSet List<ShardId> lastCopyOf,
            @IfSet List<Integer> lostCopies,
            Optional<String> unusable,
            Optional<String> unwritable,
            Optional<String> undeleted) {
        static final PlaceReport NONE = new PlaceReport(
                List.of(),
                List.of(),
                Optional.empty(),
                List.of(),
                List.of(),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());

        PlaceReport failing(Optional<String> check, Optional<String> run) {
            return new PlaceReport(kept, damaged, damage, lastCopies, lastCopyOf, lostCopies, check, run, undeleted);
        }

        /** Adds a backup that a run has just finished, so that it is missed even if no check ever sees it. */
        PlaceReport expecting(int number) {
            List<Integer> all = Stream.concat(kept.stream(), Stream.of(number))
                    .distinct()
                    .sorted()
                    .toList();
            return new PlaceReport(
                    all, damaged, damage, lastCopies, lastCopyOf, lostCopies, unusable, unwritable, undeleted);
        }

        /** Returns the backups that must not vanish, however old they are. */
        Set<Integer> watched() {
            return Stream.concat(lastCopies.stream(), lostCopies.stream()).collect(Collectors.toSet());
        }

        /** The operator has set the schedule again, and accepts that a place which was unusable may be empty now. */
        PlaceReport confirmed() {
            return unusable.isPresent() ? NONE.failing(Optional.empty(), unwritable) : this;
        }
    }

    ScheduleLedger with(PlaceReport report) {
        return new ScheduleLedger(declaredMillis, series, commits, lapsed, report);
    }

    long commitsOf(UUID marker) {
        return commits.stream()
                .filter(known -> known.marker().equals(marker))
                .mapToLong(Commits::count)
                .sum();
    }

    ScheduleLedger with(long otherSeries, Commits latest) {
        List<Commits> all = new ArrayList<>(commits);
        all.removeIf(known -> known.marker().equals(latest.marker()));
        all.add(latest);
        return new ScheduleLedger(
                declaredMillis,
                otherSeries,
                List.copyOf(all.subList(Math.max(0, all.size() - MAX_SETTINGS), all.size())),
                lapsed,
                place);
    }
}
