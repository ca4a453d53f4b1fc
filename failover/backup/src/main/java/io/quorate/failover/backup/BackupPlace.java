package io.quorate.failover.backup;

import io.quorate.topology.ClusterId;
import io.quorate.wal.archive.ArchiveDamagedException;
import io.quorate.wal.archive.ArchiveStore;
import io.quorate.wal.archive.WriteProbe;
import io.quorate.wal.io.DiskErrors;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * The numbered backups of one cluster. Only scheduled backups share objects.
 *
 * <pre>
 * backup-N/unfinished      claims the number; deleted last
 * backup-N/data/SHARD.K/   copy K of the backup: state/ is an archive, and file-VERSION/ is a striped file
 * backup-N/data/receipts/  the finished copies of an unfinished backup; see {@link CopyReceipts}
 * backup-N/manifest        a {@link BackupManifest}, or the word "abandoned"
 * backup-N/expired         the backup no longer counts; later ones may still need some of its data
 * owner                    names the one cluster that writes here; see {@link PlaceOwner}
 * note1.N...               what became known of a backup after its commit; see {@link PlaceNote}
 * schedule-ID              shows a node that it sees the place for which the schedule was set
 * operation-ID             the same for a backup that the cluster runs; deleted at its end
 * </pre>
 *
 * <p>The manifest's name can be taken only once. So a backup is either committed or abandoned, and only an abandoned or
 * expired one is deleted ({@link PlaceSweep}). A scheduled backup has the {@link ObjectRun}s rows/ and outline/ in place of state/.
 */
final class BackupPlace {
    static final String DATA = "data";

    static final String MANIFEST = "manifest";
    static final String UNFINISHED = "unfinished";
    static final String EXPIRED = "expired";

    private static final String SCHEDULED_CLAIM = "scheduled ";
    private static final int MAX_CLAIMS = 10;
    private static final Bytes ABANDONED = Bytes.utf8("abandoned\n");

    /** What a marker is for. */
    enum Purpose {
        SCHEDULE("schedule-"),
        OPERATION("operation-");

        private final String prefix;

        Purpose(String prefix) {
            this.prefix = prefix;
        }
    }

    private final BackupFolder root;
    private final BackupReport report;

    /** @param store does not encrypt */
    BackupPlace(ArchiveStore store, Optional<Bytes> key, BackupReport report) {
        this.root = new BackupFolder(store, "", key);
        this.report = report;
    }

    BackupFolder root() {
        return root;
    }

    BackupFolder folder(int number) {
        return root.ofBackup(number);
    }

    private NavigableMap<Integer, NavigableSet<String>> list() throws IOException {
        return PlaceListing.foldersOf(root);
    }

    /** A backup that has neither a manifest nor the claim was finished and has lost its manifest. */
    private boolean isUnfinished(int number, Set<String> names) throws IOException {
        return names.contains(MANIFEST) ? isAbandoned(number) : names.contains(UNFINISHED);
    }

    private boolean isAbandoned(int number) throws IOException {
        return folder(number).get(MANIFEST).equals(ABANDONED);
    }

    /** Opens a backup, by default the newest finished one. It never passes over a damaged one. */
    StoredBackup open(Optional<Integer> wanted) throws IOException {
        try {
            return openListed(wanted);
        } catch (NoSuchFileException | UnusableManifestException e) {
            return openListed(wanted); // It may have expired since it was listed.
        }
    }

    private StoredBackup openListed(Optional<Integer> wanted) throws IOException {
        NavigableMap<Integer, NavigableSet<String>> all = list();
        wanted.ifPresent(number -> all.keySet().retainAll(Set.of(number)));
        // A backup that has expired just as its restore began stays until that ends.
        if (wanted.isEmpty() || !isHeld(wanted.get())) {
            all.values().removeIf(names -> names.contains(EXPIRED));
        }
        if (all.isEmpty()) {
            throw new BackupException(
                    BackupException.Reason.NOT_FOUND,
                    "there is no backup " + wanted.map(number -> number + " ").orElse("") + "at " + root
                            + "; name the place that 'backup create' was given");
        }
        for (int number : all.descendingKeySet()) {
            if (!isUnfinished(number, all.get(number))) {
                StoredBackup backup = read(number);
                if (wanted.isEmpty()) {
                    checkUnmixed(backup, all);
                }
                backup.manifest().gaps().forEach(gap -> report.warn("backup " + number + " is incomplete: " + gap));
                return backup;
            }
            report.warn("backup " + number + " was not finished, and is ignored");
        }
        throw new IOException("the backup at " + root + " is incomplete; repeat 'quorate backup create'");
    }

    /** Releases up to 0.4 let two clusters begin in one place, and then the newest backup may be the wrong cluster's. */
    private void checkUnmixed(StoredBackup newest, NavigableMap<Integer, NavigableSet<String>> all) throws IOException {
        for (int number : all.headMap(newest.number(), false).keySet()) {
            Optional<ClusterId> other = all.get(number).contains(MANIFEST)
                    ? readIfUsable(number).map(backup -> backup.manifest().cluster())
                    : Optional.empty();
            if (other.filter(newest.manifest().cluster()::equals).isPresent()) {
                return;
            }
            if (other.isPresent()) {
                throw new BackupException(
                        BackupException.Reason.REFUSED,
                        root + " holds backups of two clusters: backup " + number + " is of " + other.get()
                                + ", and backup " + newest.number() + " of "
                                + newest.manifest().cluster() + "; choose one with --number");
            }
        }
    }

    /** Returns nothing for an abandoned number, and for a manifest that is missing or damaged. */
    Optional<StoredBackup> readIfUsable(int number) throws IOException {
        try {
            return readUnlessAbandoned(number);
        } catch (UnusableManifestException e) {
            return Optional.empty();
        }
    }

    private boolean isHeld(int number) throws IOException {
        return PlaceListing.notesOf(root).stream()
                .anyMatch(note -> note.number() == number && note.kind() == PlaceNote.Kind.HOLD);
    }

    /** Returns the finished backups, the oldest first, and warns of those that cannot be used. It fails if none has a usable manifest. */
    List<BackupCondition> inspect(long nowMillis) throws IOException {
        PlaceSurvey survey = PlaceSurvey.of(this);
        List<BackupCondition> found = survey.conditions(nowMillis);
        List<IOException> failures =
                survey.numbers(PlaceSurvey.State.WITHOUT_MANIFEST, PlaceSurvey.State.UNREADABLE).stream()
                        .map(survey.failures()::get)
                        .toList();
        if (found.isEmpty() && !failures.isEmpty()) {
            throw failures.get(failures.size() - 1);
        }
        failures.forEach(failure -> report.warn(failure.getMessage()));
        for (BackupCondition condition : found) {
            condition
                    .damage()
                    .ifPresent(why -> report.warn("backup " + condition.backup().number() + " is damaged: " + why));
        }
        return found;
    }

    /** Returns nothing for an abandoned number. */
    Optional<StoredBackup> readUnlessAbandoned(int number) throws IOException {
        BackupFolder folder = folder(number);
        Bytes stored;
        try {
            stored = folder.get(MANIFEST);
            if (stored.equals(ABANDONED)) {
                return Optional.empty();
            }
            stored = folder.key().isPresent() ? folder.content().get(MANIFEST) : stored;
        } catch (NoSuchFileException | ArchiveDamagedException e) {
            throw new UnusableManifestException(number, folder, e);
        }
        try {
            return Optional.of(new StoredBackup(number, folder, BackupManifest.decode(stored)));
        } catch (IOException e) {
            throw new UnusableManifestException(number, folder, e);
        }
    }

    StoredBackup read(int number) throws IOException {
        return readUnlessAbandoned(number).orElseThrow(() -> new IOException(folder(number) + " was abandoned"));
    }

    /** Checks that the cluster's backups can go here, and leaves a marker. */
    void mark(Purpose purpose, UUID id, ClusterId cluster) throws IOException {
        checkUsable(list(), cluster, false);
        writeMarker(purpose, id);
    }

    void writeMarker(Purpose purpose, UUID id) throws IOException {
        root.content().putIfAbsent(purpose.prefix + id, Bytes.utf8(id + "\n"));
    }

    /** Deletes the marker of an operation. One that stays harms nothing. */
    void unmark(UUID id) {
        try {
            root.delete(Purpose.OPERATION.prefix + id);
        } catch (IOException e) {
            report.warn("an unused marker stays in " + root + ": " + DiskErrors.describe(e));
        }
    }

    void checkWritable() throws IOException {
        WriteProbe.check(root.content());
    }

    /** Returns false also if the marker was written with another key. */
    boolean hasMarker(Purpose purpose, UUID id) throws IOException {
        try {
            return root.content().get(purpose.prefix + id).equals(Bytes.utf8(id + "\n"));
        } catch (NoSuchFileException | ArchiveDamagedException e) {
            return false;
        }
    }

    /** @param hasKey whether a marker has proved that the key is that of the place */
    private void checkUsable(NavigableMap<Integer, NavigableSet<String>> all, ClusterId cluster, boolean hasKey)
            throws IOException {
        Optional<ClusterId> owner = PlaceOwner.of(root);
        owner.ifPresent(first -> PlaceOwner.require(root, first, cluster));
        if (owner.isEmpty() || !hasKey) {
            checkContinues(all, cluster);
            // A scheduled run skips the probe, which would stay each time without the right to delete.
            checkWritable();
        }
        if (owner.isEmpty()) {
            PlaceOwner.take(root, cluster);
        }
    }

    /** Claims the next number for a {@code backup create}. */
    int begin(ClusterId cluster) throws IOException {
        return begin(cluster, false, 0);
    }

    /**
     * Claims the next number for a scheduled run, which must have read its marker.
     *
     * @param used the highest number that the schedule knows. It is not used again, so that a backup which has vanished stays missing
     */
    int beginScheduled(ClusterId cluster, int used) throws IOException {
        return begin(cluster, true, used);
    }

    private int begin(ClusterId cluster, boolean scheduled, int used) throws IOException {
        NavigableMap<Integer, NavigableSet<String>> all = list();
        checkUsable(all, cluster, scheduled);
        Bytes claim = Bytes.utf8((scheduled ? SCHEDULED_CLAIM : "") + UUID.randomUUID() + "\n");
        for (int attempt = 0; attempt < MAX_CLAIMS; attempt++) {
            int number = Math.max(used, all.isEmpty() ? 0 : all.lastKey()) + 1;
            while (!folder(number).putIfAbsent(UNFINISHED, claim)
                    || !folder(number).list(MANIFEST).isEmpty()) {
                number++;
            }
            // Expiry frees low numbers, so a caller that was paused may have claimed one that was in use before.
            all = list();
            boolean isMarked =
                    all.getOrDefault(number, Collections.emptyNavigableSet()).contains(EXPIRED);
            if (!isMarked
                    && all.tailMap(number, false).values().stream()
                            .noneMatch(names -> names.contains(MANIFEST) || names.contains(EXPIRED))) {
                return number;
            }
            release(number);
        }
        throw new IOException(
                "other backups in " + root + " finished first " + MAX_CLAIMS + " times; repeat the backup later");
    }

    /** Returns whether a schedule holds the claim on a number, or nothing if the claim has ended. */
    Optional<Boolean> isClaimedBySchedule(int number) throws IOException {
        try {
            return Optional.of(folder(number).get(UNFINISHED).utf8().startsWith(SCHEDULED_CLAIM));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    /** The newest readable manifest must be the cluster's. That also proves the key, and protects a place that has lost its owner. */
    private void checkContinues(NavigableMap<Integer, NavigableSet<String>> all, ClusterId cluster) throws IOException {
        Optional<IOException> unusable = Optional.empty();
        for (int number : all.descendingKeySet()) {
            try {
                Optional<StoredBackup> backup =
                        all.get(number).contains(MANIFEST) && !all.get(number).contains(EXPIRED)
                                ? readUnlessAbandoned(number)
                                : Optional.empty();
                if (backup.isPresent()) {
                    PlaceOwner.require(root, backup.get().manifest().cluster(), cluster);
                    return;
                }
            } catch (UnusableManifestException e) {
                unusable = e.isMissing() ? unusable : unusable.or(() -> Optional.of(e));
            }
        }
        if (unusable.isPresent()) {
            throw new BackupException(
                    BackupException.Reason.REFUSED,
                    unusable.get().getMessage() + "; to start again without it, choose a new place",
                    unusable.get());
        }
    }

    /** Makes a backup count, and then deletes what earlier runs of its kind, scheduled or not, left unfinished. */
    StoredBackup commit(int number, BackupManifest manifest) throws IOException {
        BackupFolder folder = folder(number);
        // The place may have been emptied, and taken by another cluster, since the claim.
        PlaceOwner.of(root).ifPresent(owner -> PlaceOwner.require(root, owner, manifest.cluster()));
        if (folder.list(UNFINISHED).isEmpty() || !folder.content().putIfAbsent(MANIFEST, manifest.encode())) {
            throw new IOException(folder + " was deleted meanwhile, or a later backup has finished first");
        }
        if (folder.list(UNFINISHED).isEmpty()) {
            checkSurvived(number);
        }
        // Without the right to delete, all earlier claims stay, and only the open ones matter.
        boolean canDelete = release(number);
        for (Map.Entry<Integer, NavigableSet<String>> other :
                list().headMap(number, false).entrySet()) {
            if (other.getValue().contains(UNFINISHED)
                    && (canDelete || !other.getValue().contains(MANIFEST))
                    && isClaimedBySchedule(other.getKey()).equals(Optional.of(manifest.scheduled()))) {
                release(other.getKey());
            }
        }
        return read(number);
    }

    /** A later backup has ended the claim. It may have abandoned this one, whose name expiry then freed just before the commit. */
    private void checkSurvived(int number) throws IOException {
        StoredBackup backup = read(number);
        try {
            backup.verify(backup.manifest().shards(), report);
        } catch (IOException e) {
            folder(number).putIfAbsent(EXPIRED, Bytes.EMPTY);
            throw e;
        }
    }

    /** Ends a claim, and deletes the backup's data unless it was committed. Returns whether all of that was possible. */
    boolean release(int number) {
        try {
            endClaim(number);
            return true;
        } catch (IOException e) {
            report.warn("unused objects stay in " + folder(number) + ": " + DiskErrors.describe(e));
            return false;
        }
    }

    /** As {@link #release}. Once it has returned, the holder of the claim can no longer commit. */
    void endClaim(int number) throws IOException {
        BackupFolder folder = folder(number);
        boolean isAbandoned;
        try {
            isAbandoned = folder.putIfAbsent(MANIFEST, ABANDONED) || isAbandoned(number);
        } catch (IOException e) {
            // A full place takes no manifest, and an open claim would keep it full. A commit needs its claim as well.
            folder.delete(UNFINISHED);
            isAbandoned = folder.list(MANIFEST).isEmpty();
            if (isAbandoned) {
                folder.putIfAbsent(MANIFEST, ABANDONED);
                isAbandoned = isAbandoned(number);
            }
        }
        if (isAbandoned && folder.list(EXPIRED).isEmpty()) {
            folder.below(DATA).clear();
        }
        folder.delete(UNFINISHED);
    }

    /** Returns whether a number holds the committed backup with this id. */
    boolean isCommitted(int number, UUID id) throws IOException {
        return !folder(number).list(MANIFEST).isEmpty()
                && !isAbandoned(number)
                && read(number).manifest().id().equals(id);
    }

    /** Completes the commit of another runner, which may have stopped right after it wrote the manifest. */
    StoredBackup adoptCommit(int number) throws IOException {
        if (folder(number).list(UNFINISHED).isEmpty()) {
            checkSurvived(number);
        }
        release(number);
        return read(number);
    }
}
