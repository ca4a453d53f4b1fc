package io.quorate.failover.backup;

import io.quorate.failover.backup.PlaceSurvey.State;
import io.quorate.wal.io.DiskErrors;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Deletes backups. Its safety rests on the place alone, so it holds however late a step is taken:
 *
 * <ol>
 *   <li>It marks the backups as expired. A restore or a scheduled run that starts later does not use them.
 *   <li>It surveys the place again. One that started earlier has left its hold or its claim by then.
 *   <li>It deletes the objects of the marked backups that no other manifest and no hold needs. Scheduled backups stay whole while a
 *       scheduled run has a claim, or a manifest is unreadable or missing, because nothing tells what those need.
 *   <li>The manifest and the mark go last, so that a later sweep finishes an interrupted one.
 * </ol>
 */
final class PlaceSweep {
    /** Credentials may lack the right to delete, and then each further attempt would only add a request. */
    private static final int MAX_FAILURES = 3;
    /** A run that was paused is fenced by the manifest of its abandoned number, so the latest of those stay. */
    private static final int ABANDONED_KEPT = 8;

    private final BackupPlace place;
    private final long nowMillis;
    private final List<IOException> failures = new ArrayList<>();
    private final Set<Integer> unmarked = new HashSet<>();
    private final Set<Integer> postponed = new TreeSet<>();
    private PlaceSurvey survey;

    PlaceSweep(PlaceSurvey survey, long nowMillis) {
        this.survey = survey;
        this.place = survey.place();
        this.nowMillis = nowMillis;
    }

    /**
     * Deletes these backups, and what is left of earlier ones.
     *
     * @param forgetBelow a deleted backup with at least this number keeps its mark, which tells the schedule that it was not lost
     * @param watched further backups that keep their marks
     * @return the place after the marks were written
     */
    PlaceSurvey run(List<Integer> numbers, int forgetBelow, Set<Integer> watched) throws IOException {
        Set<Integer> doomed = new TreeSet<>(survey.numbers(State.EXPIRED));
        for (int number : numbers) {
            mark(number);
            doomed.add(number);
        }
        PlaceSurvey before = survey;
        if (!doomed.isEmpty()) {
            survey = survey.again();
        }
        int swept = newestSweptSince(before, doomed);
        doomed.removeIf(number -> survey.notesOf(number).stream().anyMatch(note -> note.holdsAt(nowMillis)));
        Set<String> needed = new HashSet<>();
        survey.contents().forEach((number, contents) -> {
            if (!doomed.contains(number)) {
                contents.pieces().forEach(piece -> needed.add(piece.path()));
            }
        });
        int newest = survey.listing().folders().isEmpty()
                ? 0
                : survey.listing().folders().lastKey();
        int unknownNeeds = Stream.concat(
                        survey.numbers(State.OPEN, State.UNREADABLE).stream(),
                        survey.numbers(State.WITHOUT_MANIFEST).stream().filter(survey::wasScheduled))
                .filter(number -> !doomed.contains(number))
                .reduce(swept, Math::max);
        for (int number : doomed) {
            if (number < unknownNeeds && mayBeShared(number)) {
                postponed.add(number);
            } else {
                attempt(() -> sweep(
                        number, needed, false, number < Math.min(forgetBelow, newest) && !watched.contains(number)));
            }
        }
        for (int number : survey.numbers(State.ABANDONED)) {
            attempt(() -> sweep(
                    number, Set.of(), true, number < Math.min(newest, Math.max(forgetBelow, newest - ABANDONED_KEPT))));
        }
        deleteOutdatedNotes(doomed);
        return survey;
    }

    /**
     * Returns the newest backup that another sweep has taken away since a survey, or 0. A listing is not atomic, so it may also lack the
     * backup that has replaced that one, and that builds on the same objects.
     */
    private int newestSweptSince(PlaceSurvey before, Set<Integer> doomed) {
        return Stream.concat(
                        before.numbers(State.COMMITTED, State.OPEN).stream(),
                        survey.numbers(State.EXPIRED, State.GONE).stream())
                .filter(number -> !doomed.contains(number) && !survey.contents().containsKey(number))
                .filter(number -> !survey.numbers(State.ABANDONED).contains(number))
                .reduce(0, Math::max);
    }

    /** Returns why objects stay that should have gone. */
    Optional<String> failure() {
        return failures.stream().findFirst().map(DiskErrors::describe);
    }

    /** Returns the backups whose objects a later sweep must delete. */
    Set<Integer> postponed() {
        return postponed;
    }

    /** A full place may refuse even an empty object. Without its manifest, a backup is not used either. */
    private void mark(int number) throws IOException {
        try {
            place.folder(number).putIfAbsent(BackupPlace.EXPIRED, Bytes.EMPTY);
        } catch (IOException e) {
            if (BackupSteps.isInterrupt(e)) {
                throw e;
            }
            place.folder(number).delete(BackupPlace.MANIFEST);
            unmarked.add(number);
        }
    }

    private boolean mayBeShared(int number) {
        SurveyedBackup.Contents contents = survey.contents().get(number);
        return contents == null || contents.info().scheduled();
    }

    private void sweep(int number, Set<String> needed, boolean isAbandoned, boolean forget) throws IOException {
        BackupFolder folder = place.folder(number);
        Set<String> names = survey.listing().folders().getOrDefault(number, Collections.emptyNavigableSet());
        boolean isNeeded = false;
        boolean changed = false;
        for (String name : names) {
            boolean isData = name.startsWith(BackupPlace.DATA + "/");
            if (isData && needed.contains(folder.prefix() + name.substring(0, name.lastIndexOf('/')))) {
                isNeeded = true;
            } else if (isData || name.equals(BackupPlace.UNFINISHED)) {
                folder.delete(name);
                changed = true;
            }
        }
        if (unmarked.contains(number)) {
            folder.putIfAbsent(BackupPlace.EXPIRED, Bytes.EMPTY);
        }
        if (!isNeeded && names.contains(BackupPlace.MANIFEST) && (forget || !isAbandoned)) {
            folder.delete(BackupPlace.MANIFEST);
            changed = true;
        }
        if (!isNeeded && forget && !isAbandoned) {
            folder.delete(BackupPlace.EXPIRED);
            changed = true;
        }
        if (changed) {
            folder.removeEmpty();
        }
    }

    private void deleteOutdatedNotes(Set<Integer> doomed) throws IOException {
        Set<PlaceNote> current = new HashSet<>();
        for (SurveyedBackup backup : survey.backups()) {
            backup.lastCheck().ifPresent(current::add);
            backup.notes().stream()
                    .filter(note -> note.kind() == PlaceNote.Kind.PINNED)
                    .forEach(current::add);
        }
        for (PlaceNote note : survey.listing().notes()) {
            // The notes are listed after the folders, so one may be of a backup that this survey does not know.
            boolean isKnown = doomed.contains(note.number())
                    || survey.contents().containsKey(note.number())
                    || survey.listing().folders().higherKey(note.number()) != null
                            && !survey.listing().folders().containsKey(note.number());
            if (note.kind() == PlaceNote.Kind.HOLD ? !note.holdsAt(nowMillis) : isKnown && !current.contains(note)) {
                attempt(() -> place.root().delete(note.name()));
            }
        }
    }

    private void attempt(BackupSteps.Step deletion) throws IOException {
        try {
            if (failures.size() < MAX_FAILURES) {
                deletion.run();
            }
        } catch (IOException e) {
            if (BackupSteps.isInterrupt(e)) {
                throw e;
            }
            failures.add(e);
        }
    }
}
