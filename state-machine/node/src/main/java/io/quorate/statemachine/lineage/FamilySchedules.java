package io.quorate.statemachine.lineage;

import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Tells the other sides of all families about this cluster's backup schedule, and this cluster about theirs. Thread-safe; never blocks. */
public final class FamilySchedules {
    /** A backup schedule as a cluster has declared it. The values of another cluster are not checked. */
    public record Schedule(String place, long everyMillis, long keep) {}

    private final LineageStore store;
    private final LocalFamilies local;

    FamilySchedules(LineageStore store, LocalFamilies local) {
        this.store = store;
        this.local = local;
    }

    private ScheduleInheritance of(FamilyKey key, Family family) {
        return new ScheduleInheritance(local.sideOf(key), family);
    }

    /** Declares the schedule that this cluster has, or should have. Only the metadata leader may call it. */
    public void declare(Optional<Schedule> schedule) {
        store.keys()
                .forEach(key ->
                        store.update(key, family -> of(key, family).declaring(schedule, System.currentTimeMillis())));
    }

    /** Passes on each schedule that a promotion has left behind, once. If the recorder throws, the next call tries again. */
    public void handOver(Consumer<Schedule> recorder) {
        for (FamilyKey key : store.keys()) {
            ScheduleInheritance inheritance = of(key, store.get(key));
            inheritance.leftBehind().ifPresent(schedule -> {
                recorder.accept(schedule);
                store.update(key, family -> inheritance.reported(System.currentTimeMillis()));
            });
        }
    }

    /** Returns what a promoted shard lacks, unless this cluster has a schedule or reports its absence already. */
    Optional<String> noteOn(FamilyKey key) {
        return Optional.of(of(key, store.get(key)))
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
