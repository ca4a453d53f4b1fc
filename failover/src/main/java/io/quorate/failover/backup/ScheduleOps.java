package io.quorate.failover.backup;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.change;
import static io.quorate.statemachine.cluster.protocol.AdminOperation.read;

import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Access;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Effect;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Empty;
import java.util.Optional;
import java.util.UUID;

/** The operations of {@code quorate backup schedule}. All but {@link #CHECK} go to the metadata leader. API: internal. */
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

    public record Marker(UUID id, String place) {}

    public record Wanted(Marker marker, long everyMillis, int keep) {}

    /** @param nowMillis the leader's wall clock */
    public record Current(Optional<StoredSchedule> schedule, long nowMillis) {
        Optional<ScheduleStatus> status() {
            return schedule.map(stored -> stored.status(nowMillis));
        }
    }

    private ScheduleOps() {}
}
