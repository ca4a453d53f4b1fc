package io.quorate.failover.backup;

import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.node.lineage.FamilySchedules;
import io.quorate.statemachine.node.lineage.LineageKeeper;
import io.quorate.statemachine.node.lineage.core.ScheduleInheritance.Schedule;
import io.quorate.statemachine.node.ops.ModuleContext;
import java.util.UUID;

/** Exchanges schedules with the clusters of the shards' standbys and former primaries, on the metadata leader. Thread-safe and blocking. */
final class InheritedSchedules {
    private static final UUID NO_MARKER = new UUID(0, 0);

    private final ModuleContext node;

    InheritedSchedules(ModuleContext node) {
        this.node = node;
    }

    /** Declares the schedule that a command has just set or removed, and tells the other sides. */
    void announce(MetadataShard metadata) {
        synchronized (this) {
            declare(ScheduleDocuments.read(metadata));
        }
        node.lineage().map(LineageKeeper::schedules).ifPresent(FamilySchedules::announce);
    }

    /** The caller has read the state while it held this object's lock, so no earlier state is declared after a later one. */
    void declare(ScheduleState state) {
        node.lineage()
                .map(LineageKeeper::schedules)
                .ifPresent(families -> families.declare(state.expected().map(InheritedSchedules::scheduleOf)));
    }

    /** Lets the senders of this node, which need not lead the metadata, tell each new standby of the schedule. */
    void introduceWith(ScheduleCopies copies) {
        node.lineage()
                .ifPresent(keeper ->
                        keeper.schedules().introduceWith(() -> copies.expected().map(InheritedSchedules::scheduleOf)));
    }

    private static Schedule scheduleOf(ScheduleOps.Wanted wanted) {
        return new Schedule(wanted.marker().place(), wanted.everyMillis(), wanted.keep());
    }

    /** Records the schedules that promotions have left behind. A place belongs to its cluster, so none of them can continue here. */
    synchronized void takeOver(MetadataShard metadata) {
        node.lineage()
                .map(LineageKeeper::schedules)
                .ifPresent(families -> families.handOver(left -> ScheduleDocuments.change(
                        metadata, state -> state.inherit(wantedOf(left), System.currentTimeMillis()))));
    }

    /** Values that this build cannot use give way to the defaults, because the finding matters more than they do. */
    static ScheduleOps.Wanted wantedOf(Schedule declared) {
        ScheduleOps.Marker marker =
                new ScheduleOps.Marker(NO_MARKER, declared.place().isBlank() ? "an unknown place" : declared.place());
        try {
            ScheduleOps.Wanted wanted =
                    new ScheduleOps.Wanted(marker, declared.everyMillis(), Math.toIntExact(declared.keep()));
            wanted.schedule();
            return wanted;
        } catch (IllegalArgumentException | ArithmeticException e) {
            return new ScheduleOps.Wanted(marker, BackupSchedule.DEFAULT_EVERY.toMillis(), BackupSchedule.DEFAULT_KEEP);
        }
    }
}
