package io.quorate.failover.backup;

import io.quorate.topology.api.Stable;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A schedule and what came of it, by the clock of the metadata leader.
 *
 * @param lastNumber the number of the newest backup that the schedule has finished
 * @param lastComplete when its newest complete backup began
 * @param age the time since then, or since the schedule was set if it has no complete backup yet
 * @param overdue whether the age exceeds two periods and ten seconds, or the first backup has failed three times
 * @param next when the next run is due; it is in the past while a run lasts
 * @param problems why the latest run failed, or else its warnings
 */
@Stable
public record ScheduleStatus(
        BackupSchedule schedule,
        Optional<Integer> lastNumber,
        Optional<Instant> lastComplete,
        Duration age,
        boolean overdue,
        Instant next,
        List<String> problems) {
    public ScheduleStatus {
        problems = List.copyOf(problems);
    }
}
