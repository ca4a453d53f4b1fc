package io.quorate.failover.backup;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.change;
import static io.quorate.statemachine.cluster.protocol.AdminOperation.read;

import io.quorate.statemachine.cluster.metadata.AdminJson.IfSet;
import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Access;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Effect;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Empty;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** The operations of {@code quorate backup schedule}. All but {@link #CHECK} and {@link #KEEP} go to the metadata leader. */
@SuppressWarnings("checkstyle:MissingJavadocType") // The operation that uses a record explains it.
public final class ScheduleOps {
    /** Checks that the place is allowed and usable, and writes the marker into it. The cluster does not change. */
    public static final AdminOperation<Marker, Empty> MARK =
            new AdminOperation<>("backup.schedule.mark", Marker.class, Empty.class, Access.OPERATOR, Effect.PROBE);
    /** Fails unless the node allows the place, and can read the marker there. */
    public static final AdminOperation<Marker, Empty> CHECK =
            read("backup.schedule.check", Marker.class, Empty.class, Access.OPERATOR);

    public static final AdminOperation<Wanted, Current> SET =
            change("backup.schedule.set", Wanted.class, Current.class);
    public static final AdminOperation<Empty, Empty> REMOVE =
            change("backup.schedule.remove", Empty.class, Empty.class);
    public static final AdminOperation<Empty, Current> GET =
            read("backup.schedule.get", Empty.class, Current.class, Access.STATUS);

    /** Lets the leader's own run go on, unless the leader is deposed or the schedule has changed. */
    public static final AdminOperation<Confirm, Permit> CONFIRM =
            new AdminOperation<>("backup.schedule.confirm", Confirm.class, Permit.class, Access.OPERATOR, Effect.PROBE);

    /** Tells a cluster that it was restored from one with this schedule. */
    public static final AdminOperation<ScheduleDeclaration, Empty> LAPSE =
            change("backup.schedule.lapse", ScheduleDeclaration.class, Empty.class);

    /** Gives a node a copy of the declaration, and answers with the later of that and the node's own. */
    public static final AdminOperation<ScheduleDeclaration, ScheduleDeclaration> KEEP = new AdminOperation<>(
            "backup.schedule.keep",
            ScheduleDeclaration.class,
            ScheduleDeclaration.class,
            Access.OPERATOR,
            Effect.PROBE);

    public record Marker(UUID id, String place) {}

    public record Wanted(Marker marker, long everyMillis, int keep) {
        /** @throws IllegalArgumentException if a value is out of range */
        BackupSchedule schedule() {
            return new BackupSchedule(marker.place(), Duration.ofMillis(everyMillis), keep);
        }
    }

    /**
     * @param series with {@code sequence} and {@code declared}, what the newest backup in the place says
     * @param commits whether the caller is about to commit a backup
     */
    public record Confirm(
            Wanted schedule, long series, long sequence, Optional<ScheduleDeclaration> declared, boolean commits) {
        static Confirm of(
                Wanted schedule,
                BackupManifest.Succession newest,
                Optional<ScheduleDeclaration> declared,
                boolean commits) {
            return new Confirm(schedule, newest.series(), newest.sequence(), declared, commits);
        }
    }

    public record Permit(long series, long sequence, List<PossibleLoss> losses) {}

    /**
     * @param nowMillis the leader's wall clock
     * @param backups the latest of the scheduled ones, the oldest first
     */
    public record Current(
            Optional<StoredSchedule> schedule,
            long nowMillis,
            Optional<ScheduleDeclaration> declared,
            Optional<Wanted> lapsed,
            @IfSet List<KeptBackup> backups) {
        Optional<ScheduleStatus> status() {
            return schedule.map(stored -> stored.status(nowMillis));
        }

        /** Returns the schedule that a cluster which is restored from this one should have. */
        Optional<ScheduleDeclaration> declaration() {
            return lapsed.map(wanted -> new ScheduleDeclaration(nowMillis, Optional.of(wanted)))
                    .or(() -> declared)
                    .or(() -> schedule.map(
                            stored -> new ScheduleDeclaration(stored.sinceMillis(), Optional.of(stored.wanted()))))
                    .filter(found -> found.wanted().isPresent());
        }
    }

    private ScheduleOps() {}
}
