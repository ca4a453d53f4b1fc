package io.quorate.failover.backup;

import io.quorate.failover.backup.ExpiryPlan.Kind;
import io.quorate.topology.ClusterId;
import io.quorate.wal.archive.ArchiveDamagedException;
import io.quorate.wal.archive.ArchiveStore;
import io.quorate.wal.archive.DirectoryArchiveStore;
import io.quorate.wal.archive.WriteProbe;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The numbered backups of one cluster. Only scheduled backups share objects.
 *
 * <pre>
 * backup-N/unfinished      claims the number; deleted last
 * backup-N/data/SHARD.K/   copy K of the backup: state/ is an archive, and file-VERSION/ is a striped file
 * backup-N/manifest        a {@link BackupManifest}, or the word "abandoned"
 * backup-N/expired         the backup no longer counts; later ones may still need some of its data
 * schedule-ID              shows a node that it sees the place for which the schedule was set
 * operation-ID             the same for a backup that the cluster runs; deleted at its end
 * </pre>
 *
 * <p>The manifest's name can be taken only once. So a backup is either committed or abandoned, and only an abandoned or
 * expired one is deleted. A scheduled backup has the {@link ObjectRun}s rows/ and outline/ in place of state/.
 */
final class BackupPlace {
    static final String DATA = "data";

    private static final String MANIFEST = "manifest";
    private static final String UNFINISHED = "unfinished";
    private static final String EXPIRED = "expired";

    private static final String SCHEDULED_CLAIM = "scheduled ";
    private static final int MAX_CLAIMS = 10;
    private static final Bytes ABANDONED = Bytes.utf8("abandoned\n");
    private static final Pattern NAME = Pattern.compile("backup-([1-9][0-9]{0,8})/([^/]+).*");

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

    BackupFolder folder(int number) {
        return root.below("backup-" + number);
    }

    /** Returns the top-level names in each backup. */
    private NavigableMap<Integer, Set<String>> list() throws IOException {
        NavigableMap<Integer, Set<String>> found = new TreeMap<>();
        for (String name : root.list("backup-")) {
            Matcher parts = NAME.matcher(name);
            if (parts.matches()) {
                found.computeIfAbsent(Integer.valueOf(parts.group(1)), number -> new HashSet<>())
                        .add(parts.group(2));
            }
        }
        return found;
    }

    /** As {@link #list}, without the expired backups. */
    private NavigableMap<Integer, Set<String>> listCurrent() throws IOException {
        NavigableMap<Integer, Set<String>> all = list();
        all.values().removeIf(names -> names.contains(EXPIRED));
        return all;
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
        NavigableMap<Integer, Set<String>> all = listCurrent();
        wanted.ifPresent(number -> all.keySet().retainAll(Set.of(number)));
        if (all.isEmpty()) {
            throw new BackupException(
                    BackupException.Reason.NOT_FOUND,
                    "there is no backup " + wanted.map(number -> number + " ").orElse("") + "at " + root
                            + "; name the place that 'backup create' was given");
        }
        for (int number : all.descendingKeySet()) {
            if (!isUnfinished(number, all.get(number))) {
                StoredBackup backup = read(number);
                backup.manifest().gaps().forEach(gap -> report.warn("backup " + number + " is incomplete: " + gap));
                return backup;
            }
            report.warn("backup " + number + " was not finished, and is ignored");
        }
        throw new IOException("the backup at " + root + " is incomplete; repeat 'quorate backup create'");
    }

    /** Returns the finished backups, the oldest first, and warns of those that cannot be used. It fails if none can. */
    List<StoredBackup> finished() throws IOException {
        List<StoredBackup> found = new ArrayList<>();
        List<IOException> failures = new ArrayList<>();
        for (Map.Entry<Integer, Set<String>> entry : listCurrent().entrySet()) {
            try {
                if (!isUnfinished(entry.getKey(), entry.getValue())) {
                    found.add(read(entry.getKey()));
                }
            } catch (IOException e) {
                // The backup may have expired since it was listed.
                if (listCurrent().containsKey(entry.getKey())) {
                    failures.add(e);
                }
            }
        }
        if (found.isEmpty() && !failures.isEmpty()) {
            throw failures.get(failures.size() - 1);
        }
        failures.forEach(failure -> report.warn(BackupException.describe(failure)));
        return found;
    }

    private StoredBackup read(int number) throws IOException {
        BackupFolder folder = folder(number);
        try {
            return new StoredBackup(
                    number, folder, BackupManifest.decode(folder.content().get(MANIFEST)));
        } catch (IOException e) {
            String why = e instanceof NoSuchFileException
                    ? "it is incomplete, because its manifest is missing"
                    : BackupException.describe(e);
            throw new IOException(folder + " cannot be used: " + why, e);
        }
    }

    /** Checks that the cluster's backups can go here, and leaves a marker. */
    void mark(Purpose purpose, UUID id, ClusterId cluster) throws IOException {
        checkUsable(list(), cluster);
        root.content().putIfAbsent(purpose.prefix + id, Bytes.utf8(id + "\n"));
    }

    /** Deletes the marker of an operation. One that stays harms nothing. */
    void unmark(UUID id) {
        try {
            root.delete(Purpose.OPERATION.prefix + id);
        } catch (IOException e) {
            report.warn("an unused marker stays in " + root + ": " + BackupException.describe(e));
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

    private void checkUsable(NavigableMap<Integer, Set<String>> all, ClusterId cluster) throws IOException {
        for (int number : all.descendingKeySet()) {
            if (all.get(number).contains(MANIFEST) && !isAbandoned(number)) {
                checkContinues(number, cluster);
                break;
            }
        }
        checkWritable();
    }

    /** Claims the next number. */
    int begin(ClusterId cluster, boolean scheduled) throws IOException {
        NavigableMap<Integer, Set<String>> all = list();
        checkUsable(all, cluster);
        Bytes claim = Bytes.utf8((scheduled ? SCHEDULED_CLAIM : "") + UUID.randomUUID() + "\n");
        for (int attempt = 0; attempt < MAX_CLAIMS; attempt++) {
            int number = all.isEmpty() ? 1 : all.lastKey() + 1;
            while (!folder(number).putIfAbsent(UNFINISHED, claim)
                    || !folder(number).list(MANIFEST).isEmpty()) {
                number++;
            }
            // Expiry frees low numbers, so a caller that was paused may have claimed one that was in use before.
            all = list();
            if (all.tailMap(number, false).values().stream().noneMatch(names -> names.contains(MANIFEST))) {
                return number;
            }
            release(number);
        }
        throw new IOException(
                "other backups in " + root + " finished first " + MAX_CLAIMS + " times; repeat the backup later");
    }

    /** Returns whether a schedule holds the claim on a number, or nothing if the claim has ended. */
    private Optional<Boolean> isClaimedBySchedule(int number) throws IOException {
        try {
            return Optional.of(folder(number).get(UNFINISHED).utf8().startsWith(SCHEDULED_CLAIM));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    /** Returns the backup that a scheduled run builds on. The run must have claimed its number, which keeps that backup from expiring. */
    Optional<BackupManifest> newestScheduledBefore(int claimed) throws IOException {
        NavigableMap<Integer, Set<String>> earlier = listCurrent().headMap(claimed, false);
        for (int number : earlier.descendingKeySet()) {
            try {
                if (!isUnfinished(number, earlier.get(number))) {
                    BackupManifest manifest = read(number).manifest();
                    if (manifest.scheduled()) {
                        return Optional.of(manifest);
                    }
                }
            } catch (IOException e) {
                report.warn("this backup is a full copy, because " + BackupException.describe(e));
                break;
            }
        }
        return Optional.empty();
    }

    /** Otherwise a scheduled backup of a new, empty cluster would become the one that a restore uses. */
    private void checkContinues(int newest, ClusterId cluster) {
        try {
            ClusterId owner = read(newest).manifest().cluster();
            if (!owner.equals(cluster)) {
                throw new BackupException(
                        BackupException.Reason.REFUSED,
                        root + " holds the backups of another cluster, " + owner + "; choose a new place");
            }
        } catch (IOException e) {
            throw new BackupException(
                    BackupException.Reason.REFUSED,
                    e.getMessage() + "; to start again without it, choose a new place",
                    e);
        }
    }

    /** Makes a backup count, and then deletes what earlier runs of its kind, scheduled or not, left unfinished. */
    StoredBackup commit(int number, BackupManifest manifest) throws IOException {
        BackupFolder folder = folder(number);
        if (folder.list(UNFINISHED).isEmpty() || !folder.content().putIfAbsent(MANIFEST, manifest.encode())) {
            throw new IOException(folder + " was deleted meanwhile, or a later backup has finished first");
        }
        if (folder.list(UNFINISHED).isEmpty()) {
            checkSurvived(number);
        }
        for (Map.Entry<Integer, Set<String>> other :
                list().headMap(number, true).entrySet()) {
            if (other.getValue().contains(UNFINISHED)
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

    /**
     * Deletes the scheduled backups that are no longer kept, except for the data that the kept ones need. A later call finishes the work of an
     * interrupted one.
     *
     * @param own the scheduled backup that the caller has committed
     * @throws IOException before it deletes anything if a manifest is unreadable, because nothing tells what that backup needs
     */
    void expire(int own, int keep) throws IOException {
        List<ExpiryPlan.Entry> entries = new ArrayList<>();
        for (Map.Entry<Integer, Set<String>> found : list().entrySet()) {
            entries.add(entry(found.getKey(), found.getValue()));
        }
        ExpiryPlan plan = ExpiryPlan.of(entries, own, keep);
        for (int number : plan.expired()) {
            folder(number).putIfAbsent(EXPIRED, Bytes.EMPTY);
        }
        for (int number : plan.expired()) {
            sweep(folder(number), plan);
        }
        for (int number : plan.abandoned()) {
            sweep(folder(number), plan);
        }
    }

    private ExpiryPlan.Entry entry(int number, Set<String> names) throws IOException {
        if (names.contains(EXPIRED)) {
            return new ExpiryPlan.Entry(number, Kind.EXPIRED, Set.of());
        }
        if (!names.contains(MANIFEST)) {
            boolean isOpen =
                    names.contains(UNFINISHED) && isClaimedBySchedule(number).orElse(true);
            return new ExpiryPlan.Entry(number, isOpen ? Kind.OPEN : Kind.FOREIGN, Set.of());
        }
        if (isAbandoned(number)) {
            return new ExpiryPlan.Entry(number, Kind.ABANDONED, Set.of());
        }
        BackupManifest manifest = read(number).manifest();
        Kind scheduled = manifest.gaps().isEmpty() ? Kind.COMPLETE : Kind.INCOMPLETE;
        return new ExpiryPlan.Entry(number, manifest.scheduled() ? scheduled : Kind.FOREIGN, manifest.paths());
    }

    /** The manifest stays for as long as any data does, so that no run can claim the number and then delete that data. */
    private void sweep(BackupFolder folder, ExpiryPlan plan) throws IOException {
        boolean isNeeded = false;
        for (String name : folder.list(DATA + "/")) {
            if (plan.needs(folder.prefix() + name)) {
                isNeeded = true;
            } else {
                folder.delete(name);
            }
        }
        if (!isNeeded) {
            for (String name : List.of(UNFINISHED, MANIFEST, EXPIRED)) {
                folder.delete(name);
            }
        }
        if (root.root() instanceof DirectoryArchiveStore directory) {
            directory.removeEmpty(folder.prefix().replaceFirst("/$", ""));
        }
    }

    /** Ends a claim, and deletes the backup's data unless it was committed. */
    void release(int number) {
        try {
            endClaim(number);
        } catch (IOException e) {
            report.warn("unused objects stay in " + folder(number) + ": " + BackupException.describe(e));
        }
    }

    /** As {@link #release}. Once it has returned, the holder of the claim can no longer commit. */
    void endClaim(int number) throws IOException {
        BackupFolder folder = folder(number);
        if (folder.putIfAbsent(MANIFEST, ABANDONED) || isAbandoned(number)) {
            folder.below(DATA).clear();
        }
        folder.delete(UNFINISHED);
    }

    /** Returns whether a number holds the committed backup with this id. */
    boolean isCommitted(int number, UUID id) throws IOException {
        return listCurrent().getOrDefault(number, Set.of()).contains(MANIFEST)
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
