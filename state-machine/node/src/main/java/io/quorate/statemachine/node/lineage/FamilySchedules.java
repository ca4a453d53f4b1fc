package io.quorate.statemachine.node.lineage;

import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.node.lineage.core.FamilyKey;
import io.quorate.statemachine.node.lineage.core.LineageEvent;
import io.quorate.statemachine.node.lineage.core.ScheduleInheritance;
import io.quorate.statemachine.node.lineage.core.ScheduleInheritance.Schedule;
import io.quorate.statemachine.node.lineage.core.Side;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Tells the other sides of all families about this cluster's backup schedule, and this cluster about theirs. Thread-safe. */
public final class FamilySchedules {
    private final LineageRunner runner;
    private final LineageStore store;

    FamilySchedules(LineageRunner runner) {
        this.runner = runner;
        this.store = runner.store;
    }

    private ScheduleInheritance of(FamilyKey key) {
        return new ScheduleInheritance(new Side(runner.port.cluster(), key.shard()), store.get(key));
    }

    /** Declares the schedule that this cluster has, or should have. Only the metadata leader may call it. */
    public void declare(Optional<Schedule> schedule) {
        runner.runAll(new LineageEvent.ScheduleSet(schedule));
    }

    /** Lets this node tell a new standby of the schedule, before the metadata leader has heard of their family. */
    public void introduceWith(Supplier<Optional<Schedule>> copy) {
        runner.schedule = copy;
    }

    /** Tells the other sides now, if they can be reached, so that a promotion right after a command knows what it did. Blocking. */
    public void announce() {
        runner.port.flush();
        LineageRunner.await(runner.runAll(LineageEvent.Tick.CALL_ALL), LineageRunner.WAIT_MILLIS);
    }

    /** Passes on each schedule that a promotion has left behind, once. If the recorder throws, the next call tries again. */
    public void handOver(Consumer<Schedule> recorder) {
        for (FamilyKey key : store.keys()) {
            ScheduleInheritance inheritance = of(key);
            inheritance.leftBehind().ifPresent(schedule -> {
                recorder.accept(schedule);
                runner.run(key.root(), new LineageEvent.Reported(key.shard(), inheritance.reported()));
            });
        }
    }

    /** Returns what a promoted shard lacks, unless this cluster has a schedule or reports its absence already. */
    Optional<String> noteOn(FamilyKey key) {
        return Optional.of(of(key))
                .filter(inheritance -> !inheritance.hasSchedule())
                .flatMap(ScheduleInheritance::leftBehind)
                .map(schedule -> "its former primary was backed up to " + schedule.place()
                        + ", and this cluster has no backup schedule");
    }

    /** Reports a schedule that was not handed over yet. That lasts if the metadata leader runs no scheduler. */
    List<ClusterFinding> findings() {
        return store.keys().stream()
                .flatMap(key -> noteOn(key).stream()
                        .map(note -> new ClusterFinding(
                                ClusterFinding.Code.BACKUP_UNSCHEDULED,
                                "",
                                key.shard().value(),
                                "shard " + key.shard() + ": " + note)))
                .limit(1)
                .toList();
    }
}
