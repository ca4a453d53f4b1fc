package io.quorate.failover.backup;

import io.quorate.statemachine.cluster.protocol.AdminJson.IfSet;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.Optional;

/**
 * The metadata's document {@code backup/ledger}: what the cluster knows beyond its {@link StoredSchedule}. Release 0.4 would drop unknown
 * fields from that one, and leaves this one alone. Pure. API: internal.
 *
 * @param declaredMillis that of the latest {@link ScheduleDeclaration}
 * @param series and {@code sequence} are those of the latest commit that was allowed
 * @param lapsed the schedule of the cluster whose backup was restored here, until this one gets its own
 */
public record ScheduleLedger(
        long declaredMillis, long series, long sequence, Optional<ScheduleOps.Wanted> lapsed, PlaceReport place) {
    static final String KEY = "backup/ledger";
    static final ScheduleLedger NONE = new ScheduleLedger(0, 0, 0, Optional.empty(), PlaceReport.NONE);

    /**
     * What the latest check of the schedule's place has found.
     *
     * @param kept the scheduled backups that should be there
     * @param damaged those that cannot be restored, or have vanished
     * @param damage the cause for the newest of those
     * @param lastCopies those that stay beyond their time, because they may hold writes that the cluster has lost
     * @param lastCopyOf the shards of those writes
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
            Optional<String> unusable,
            Optional<String> unwritable,
            Optional<String> undeleted) {
        static final PlaceReport NONE = new PlaceReport(
                List.of(),
                List.of(),
                Optional.empty(),
                List.of(),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());

        PlaceReport failing(Optional<String> check, Optional<String> run) {
            return new PlaceReport(kept, damaged, damage, lastCopies, lastCopyOf, check, run, undeleted);
        }

        /** The operator has set the schedule again, and accepts that a place which was unusable may be empty now. */
        PlaceReport confirmed() {
            return unusable.isPresent() ? NONE.failing(Optional.empty(), unwritable) : this;
        }
    }

    ScheduleLedger with(PlaceReport report) {
        return new ScheduleLedger(declaredMillis, series, sequence, lapsed, report);
    }
}
