package io.quorate.failover.backup;

import io.quorate.failover.backup.SurveyedBackup.Contents;
import io.quorate.topology.ClusterId;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** What a place holds, from one listing and the manifests. It also knows the notes that were written through it. Not thread-safe. */
final class PlaceSurvey {
    /** What a number of a place stands for. */
    enum State {
        /** The claim of a scheduled run that may still be committed. */
        OPEN,
        /** The claim of a {@code backup create}. */
        OPEN_PLAIN,
        ABANDONED,
        COMMITTED,
        EXPIRED,
        /** It has lost all its objects since the listing, and counts as if the listing had not had it. */
        GONE,
        /** It has objects, but neither a claim nor a manifest. */
        WITHOUT_MANIFEST,
        /** Nothing tells what it needs of earlier backups. */
        UNREADABLE
    }

    private final BackupPlace place;
    private final PlaceListing listing;
    private final NavigableMap<Integer, State> states = new TreeMap<>();
    private final NavigableMap<Integer, Contents> contents = new TreeMap<>();
    private final NavigableMap<Integer, IOException> failures = new TreeMap<>();
    private final Map<Integer, List<PlaceNote>> notes = new HashMap<>();
    private final Map<StoredPiece, StoredPiece> pieces = new HashMap<>();
    private final Map<StoredPiece, Boolean> present = new HashMap<>();

    private PlaceSurvey(BackupPlace place, PlaceListing listing) {
        this.place = place;
        this.listing = listing;
        listing.notes().forEach(this::remember);
    }

    static PlaceSurvey of(BackupPlace place) throws IOException {
        return of(place, PlaceListing.of(place.root()), Map.of());
    }

    private static PlaceSurvey of(BackupPlace place, PlaceListing listing, Map<Integer, Contents> known)
            throws IOException {
        PlaceSurvey survey = new PlaceSurvey(place, listing);
        for (Map.Entry<Integer, NavigableSet<String>> folder : listing.folders().entrySet()) {
            int number = folder.getKey();
            Optional.ofNullable(known.get(number)).ifPresent(read -> survey.contents.put(number, read));
            survey.states.put(number, survey.classify(number, folder.getValue()));
        }
        return survey;
    }

    /** Lists the place again. It reads no manifest twice, unless its folder has lost objects, and so may be that of another run. */
    PlaceSurvey again() throws IOException {
        PlaceListing now = PlaceListing.of(place.root());
        Map<Integer, Contents> unchanged = new HashMap<>(contents);
        unchanged
                .keySet()
                .removeIf(number -> !now.folders()
                        .getOrDefault(number, Collections.emptyNavigableSet())
                        .containsAll(listing.folders().get(number)));
        return of(place, now, unchanged);
    }

    /** Returns this survey if the place has the same objects, and otherwise a new one. */
    PlaceSurvey unlessChanged() throws IOException {
        PlaceListing now = PlaceListing.of(place.root());
        return now.equals(listing) ? this : of(place, now, Map.of());
    }

    private State classify(int number, Set<String> names) throws IOException {
        if (names.contains(BackupPlace.EXPIRED)) {
            if (!contents.containsKey(number) && hasHold(number)) {
                readManifest(number);
            }
            return State.EXPIRED;
        }
        if (!names.contains(BackupPlace.MANIFEST) && names.contains(BackupPlace.UNFINISHED)) {
            return place.isClaimedBySchedule(number).orElse(true) ? State.OPEN : State.OPEN_PLAIN;
        }
        // The listing may have missed both names of a backup that was committed meanwhile.
        return contents.containsKey(number) ? State.COMMITTED : readManifest(number);
    }

    private State readManifest(int number) throws IOException {
        try {
            Optional<StoredBackup> backup = place.readUnlessAbandoned(number);
            backup.ifPresent(read -> contents.put(number, Contents.of(read, pieces)));
            return backup.isPresent() ? State.COMMITTED : State.ABANDONED;
        } catch (UnusableManifestException e) {
            if (e.isMissing()) {
                List<String> names = place.folder(number).list("");
                if (names.isEmpty() || names.contains(BackupPlace.EXPIRED)) {
                    return names.isEmpty() ? State.GONE : State.EXPIRED;
                }
            }
            failures.put(number, e);
            return e.isMissing() ? State.WITHOUT_MANIFEST : State.UNREADABLE;
        }
    }

    private boolean hasHold(int number) {
        return notesOf(number).stream().anyMatch(note -> note.kind() == PlaceNote.Kind.HOLD);
    }

    BackupPlace place() {
        return place;
    }

    PlaceListing listing() {
        return listing;
    }

    /** Returns the numbers in some states, the lowest first. */
    List<Integer> numbers(State... wanted) {
        return states.keySet().stream()
                .filter(number -> List.of(wanted).contains(states.get(number)))
                .toList();
    }

    /**
     * Returns whether a folder without a manifest was a scheduled backup, which may need the objects of earlier ones. Without a note, it is
     * what a run wrote after its claim had ended.
     */
    boolean wasScheduled(int number) {
        return notesOf(number).stream()
                        .anyMatch(
                                note -> note.kind() == PlaceNote.Kind.VERIFIED || note.kind() == PlaceNote.Kind.PINNED)
                && listing.folders().get(number).stream().anyMatch(name -> name.contains("/outline/"));
    }

    /** Returns why the manifests that cannot be used cannot, by number. */
    NavigableMap<Integer, IOException> failures() {
        return failures;
    }

    /** Returns the manifests that were read, including those of expired backups that are in use. */
    Map<Integer, Contents> contents() {
        return contents;
    }

    /** Returns the committed backups, the oldest first. */
    List<SurveyedBackup> backups() {
        return numbers(State.COMMITTED).stream().map(this::backup).toList();
    }

    /** Returns the scheduled backups of one cluster, the oldest first. */
    List<SurveyedBackup> scheduledBy(ClusterId cluster) {
        return backups().stream()
                .filter(backup ->
                        backup.info().scheduled() && backup.info().cluster().equals(cluster))
                .toList();
    }

    private SurveyedBackup backup(int number) {
        Contents read = contents.get(number);
        return new SurveyedBackup(
                read,
                read.pieces().stream()
                        .filter(piece ->
                                piece.isRestored() && !present.computeIfAbsent(piece, any -> any.isIn(listing)))
                        .map(StoredPiece::path)
                        .findFirst(),
                notesOf(number).stream()
                        .filter(note ->
                                note.kind() == PlaceNote.Kind.HOLD || note.id().equals(read.id()))
                        .toList());
    }

    /** Returns the condition of each committed backup, the oldest first. */
    List<BackupCondition> conditions(long nowMillis) {
        List<BackupCondition> found = new ArrayList<>();
        Map<ClusterId, List<SurveyedBackup>> later = new HashMap<>();
        List<SurveyedBackup> all = backups();
        for (int i = all.size() - 1; i >= 0; i--) {
            SurveyedBackup backup = all.get(i);
            List<SurveyedBackup> newer = later.computeIfAbsent(backup.info().cluster(), any -> new ArrayList<>());
            boolean scheduled = backup.info().scheduled();
            found.add(new BackupCondition(
                    backup.info(),
                    backup.verification().map(note -> Instant.ofEpochMilli(note.millis())),
                    backup.damage(),
                    backup.isHeld(nowMillis),
                    scheduled && !newer.isEmpty() ? backup.uncoveredBy(newer) : List.of()));
            if (scheduled && backup.isGood()) {
                newer.add(0, backup);
            }
        }
        Collections.reverse(found);
        return found;
    }

    List<PlaceNote> notesOf(int number) {
        return notes.getOrDefault(number, List.of());
    }

    void write(PlaceNote note) throws IOException {
        place.root().putIfAbsent(note.name(), Bytes.EMPTY);
        remember(note);
    }

    private void remember(PlaceNote note) {
        notes.computeIfAbsent(note.number(), number -> new ArrayList<>()).add(note);
    }
}
