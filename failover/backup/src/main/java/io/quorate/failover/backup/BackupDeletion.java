package io.quorate.failover.backup;

import io.quorate.failover.backup.PlaceSurvey.State;
import java.io.IOException;
import java.util.List;
import java.util.Set;

/** Deletes the backups that an operator names. It may run beside a schedule, and a repetition finishes an interrupted one. */
final class BackupDeletion {
    private BackupDeletion() {}

    /**
     * @param force whether to end the holds on these backups, and the claims of runs that have not finished
     * @throws BackupException before it changes anything, if a number was never used or its backup is in use
     */
    static void run(BackupPlace place, List<Integer> numbers, boolean force, BackupReport report, long nowMillis)
            throws IOException {
        PlaceSurvey survey = PlaceSurvey.of(place);
        for (int number : numbers) {
            check(survey, number, force, nowMillis);
        }
        if (force) {
            for (int number : survey.numbers(State.OPEN, State.OPEN_PLAIN)) {
                if (numbers.contains(number) || survey.numbers(State.OPEN).contains(number)) {
                    place.endClaim(number);
                }
            }
            for (PlaceNote note : survey.listing().notes()) {
                if (note.kind() == PlaceNote.Kind.HOLD && numbers.contains(note.number())) {
                    place.root().delete(note.name());
                }
            }
        }
        boolean hasSchedule =
                survey.backups().stream().anyMatch(backup -> backup.info().scheduled())
                        || !place.root().list("schedule-").isEmpty();
        PlaceSweep sweep = new PlaceSweep(survey, nowMillis);
        sweep.run(numbers, hasSchedule ? 0 : Integer.MAX_VALUE, Set.of());
        if (sweep.failure().isPresent()) {
            throw new IOException("the backups no longer count, but objects stay: "
                    + sweep.failure().get());
        }
        if (numbers.stream().anyMatch(sweep.postponed()::contains)) {
            report.warn("the objects stay until no scheduled backup is running and all later manifests are readable;"
                    + " the schedule deletes them then. Without a schedule, repeat this with --force");
        }
    }

    /** A number below the newest may be one that has vanished. Its mark then tells the schedule that the operator knows. */
    private static void check(PlaceSurvey survey, int number, boolean force, long nowMillis) {
        BackupFolder root = survey.place().root();
        if (number < 1 || survey.listing().folders().ceilingKey(number) == null) {
            throw new BackupException(BackupException.Reason.NOT_FOUND, "there is no backup " + number + " at " + root);
        }
        boolean isHeld = survey.notesOf(number).stream().anyMatch(note -> note.holdsAt(nowMillis));
        if (!force && (isHeld || survey.numbers(State.OPEN, State.OPEN_PLAIN).contains(number))) {
            throw new BackupException(
                    BackupException.Reason.REFUSED,
                    "backup " + number + " at " + root
                            + (isHeld ? " is being restored or checked" : " is being written")
                            + "; if that was given up, repeat this with --force");
        }
    }
}
