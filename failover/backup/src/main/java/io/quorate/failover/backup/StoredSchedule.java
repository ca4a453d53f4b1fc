package io.quorate.failover.backup;

import io.quorate.statemachine.cluster.metadata.AdminJson.IfSet;
import io.quorate.statemachine.cluster.status.CopyEvidence;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * The metadata's document {@code backup/schedule}, which decides when a run is due. It holds no credentials and no key. Times are those
 * of the metadata leaders' wall clocks. Pure.
 *
 * @param id names the marker by which a node recognizes the place
 * @param sinceMillis when backups to this place were first scheduled
 */
public record StoredSchedule(UUID id, String place, long everyMillis, int keep, long sinceMillis, History history) {
    static final String KEY = "backup/schedule";

    private static final long GRACE_MILLIS = 10_000;
    private static final long FIRST_RETRY_MILLIS = 5_000;
    /** A schedule that has never made a backup is overdue after these, however long its period is. */
    private static final int FAILURES_OF_FIRST_RUN = 3;

    private static final int MAX_DOUBLINGS = 8;
    private static final int MAX_PROBLEMS = 5;
    private static final int MAX_PROBLEM_CHARS = 500;

    /**
     * What the runs so far have achieved. A number or time is 0 until there is one.
     *
     * @param attemptMillis when the latest run began if it succeeded, and when it ended if it failed
     * @param failures how many runs have failed since the last success
     */
    public record History(
            int number,
            long completeMillis,
            long attemptMillis,
            int failures,
            @IfSet List<String> problems) {
        static final History NONE = new History(0, 0, 0, 0, List.of());
    }

    /** A schedule for the same place keeps its history, so setting it again does not hide an overdue backup. */
    static StoredSchedule replacing(Optional<StoredSchedule> old, UUID id, BackupSchedule wanted, long nowMillis) {
        Optional<StoredSchedule> same = old.filter(stored -> stored.place.equals(wanted.place()));
        History past = same.map(StoredSchedule::history).orElse(History.NONE);
        return new StoredSchedule(
                id,
                wanted.place(),
                wanted.every().toMillis(),
                wanted.keep(),
                same.map(StoredSchedule::sinceMillis).orElse(nowMillis),
                past.failures == 0 && past.completeMillis > 0
                        ? past
                        : new History(past.number, past.completeMillis, 0, 0, past.problems));
    }

    StoredSchedule succeeded(int number, long startedMillis, boolean complete, List<String> warnings) {
        return with(new History(
                number, complete ? startedMillis : history.completeMillis, startedMillis, 0, brief(warnings)));
    }

    StoredSchedule failed(long nowMillis, String why) {
        return with(new History(
                history.number, history.completeMillis, nowMillis, history.failures + 1, brief(List.of(why))));
    }

    /**
     * Takes in what the place really has. If it lacks the latest backup, that counts as a failed run.
     *
     * @param number that of its newest good backup
     * @param completeMillis when its newest good and complete backup began
     * @param earlierFailures those before the latest run, so that a place which damages each backup is not filled with them
     */
    StoredSchedule checked(int number, long completeMillis, int earlierFailures, long nowMillis) {
        long complete = Math.min(history.completeMillis, completeMillis);
        if (number >= history.number || history.failures > 0) {
            return with(
                    new History(history.number, complete, history.attemptMillis, history.failures, history.problems));
        }
        return with(new History(
                history.number,
                complete,
                nowMillis,
                earlierFailures + 1,
                List.of("backup " + history.number + " is damaged or gone")));
    }

    ScheduleOps.Wanted wanted() {
        return new ScheduleOps.Wanted(new ScheduleOps.Marker(id, place), everyMillis, keep);
    }

    private StoredSchedule with(History next) {
        return new StoredSchedule(id, place, everyMillis, keep, sinceMillis, next);
    }

    private static List<String> brief(List<String> problems) {
        return problems.stream().limit(MAX_PROBLEMS).map(StoredSchedule::brief).toList();
    }

    static String brief(String problem) {
        return problem.substring(0, Math.min(problem.length(), MAX_PROBLEM_CHARS));
    }

    /** A run that a change of leaders cut short leaves no trace, so it is still due for the next leader. */
    boolean isDue(long nowMillis) {
        return nowMillis >= dueMillis(nowMillis);
    }

    private long dueMillis(long nowMillis) {
        // An attempt in the future comes from a wrong clock, which must not suspend the backups.
        if (history.attemptMillis == 0 || history.attemptMillis > nowMillis + GRACE_MILLIS) {
            return nowMillis;
        }
        return history.attemptMillis
                + (history.failures == 0
                        ? everyMillis
                        : Math.min(everyMillis, FIRST_RETRY_MILLIS << Math.min(history.failures - 1, MAX_DOUBLINGS)));
    }

    private long ageMillis(long nowMillis) {
        return nowMillis - (history.completeMillis == 0 ? sinceMillis : history.completeMillis);
    }

    /** Only a complete backup is evidence. A time far in the future comes from a wrong clock, and proves nothing. */
    CopyEvidence.Verdict verdict(long nowMillis) {
        OptionalLong newest = history.completeMillis == 0 ? OptionalLong.empty() : OptionalLong.of(history.number);
        return new CopyEvidence(newest, Duration.ofMillis(Math.abs(ageMillis(nowMillis))))
                .against(1, Duration.ofMillis(2 * everyMillis + GRACE_MILLIS));
    }

    ScheduleStatus status(long nowMillis) {
        return new ScheduleStatus(
                new BackupSchedule(place, Duration.ofMillis(everyMillis), keep),
                Optional.of(history.number).filter(number -> number > 0),
                Optional.of(history.completeMillis).filter(millis -> millis > 0).map(Instant::ofEpochMilli),
                Duration.ofMillis(Math.max(0, ageMillis(nowMillis))),
                verdict(nowMillis) == CopyEvidence.Verdict.OUTDATED
                        || history.number == 0 && history.failures >= FAILURES_OF_FIRST_RUN,
                Instant.ofEpochMilli(dueMillis(nowMillis)),
                history.problems);
    }
}
