package io.quorate.failover.backup;

import io.quorate.topology.ClusterId;
import io.quorate.wal.archive.ArchiveStore;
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
 * The numbered backups of one cluster, which share no objects.
 *
 * <pre>
 * backup-N/unfinished      claims the number; deleted last
 * backup-N/data/SHARD.K/   copy K of the backup: state/ is an archive, and file-VERSION/ is a striped file
 * backup-N/manifest        a {@link BackupManifest}, or the word "abandoned"
 * </pre>
 *
 * <p>The manifest's name can be taken only once. So a backup is either committed or abandoned, and only an abandoned one is deleted.
 */
final class BackupPlace {
    static final String DATA = "data";

    private static final String MANIFEST = "manifest";
    private static final String UNFINISHED = "unfinished";
    private static final Bytes ABANDONED = Bytes.utf8("abandoned\n");
    private static final Pattern NAME = Pattern.compile("backup-([1-9][0-9]{0,8})/([^/]+).*");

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

    /** A backup that has neither a manifest nor the claim was finished and has lost its manifest. */
    private boolean isUnfinished(int number, Set<String> names) throws IOException {
        return names.contains(MANIFEST) ? isAbandoned(number) : names.contains(UNFINISHED);
    }

    private boolean isAbandoned(int number) throws IOException {
        return folder(number).get(MANIFEST).equals(ABANDONED);
    }

    /** Opens a backup, by default the newest finished one. It never passes over a damaged one. */
    StoredBackup open(Optional<Integer> wanted) throws IOException {
        NavigableMap<Integer, Set<String>> all = list();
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
        for (Map.Entry<Integer, Set<String>> entry : list().entrySet()) {
            try {
                if (!isUnfinished(entry.getKey(), entry.getValue())) {
                    found.add(read(entry.getKey()));
                }
            } catch (IOException e) {
                failures.add(e);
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

    /** Claims the next number. */
    int begin(ClusterId cluster) throws IOException {
        NavigableMap<Integer, Set<String>> all = list();
        for (int number : all.descendingKeySet()) {
            if (all.get(number).contains(MANIFEST) && !isAbandoned(number)) {
                checkContinues(number, cluster);
                break;
            }
        }
        WriteProbe.check(root.content());
        int number = all.isEmpty() ? 1 : all.lastKey() + 1;
        Bytes claim = Bytes.utf8(UUID.randomUUID() + "\n");
        while (!folder(number).putIfAbsent(UNFINISHED, claim)
                || !folder(number).list(MANIFEST).isEmpty()) {
            number++;
        }
        return number;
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

    /** Makes a backup count, and then deletes what earlier commands left unfinished. */
    StoredBackup commit(int number, BackupManifest manifest) throws IOException {
        BackupFolder folder = folder(number);
        if (folder.list(UNFINISHED).isEmpty() || !folder.content().putIfAbsent(MANIFEST, manifest.encode())) {
            throw new IOException(folder + " was deleted meanwhile, or a later backup has finished first");
        }
        list().headMap(number, true).forEach((other, names) -> {
            if (names.contains(UNFINISHED)) {
                release(other);
            }
        });
        return read(number);
    }

    /** Ends a claim, and deletes the backup's data unless it was committed. */
    void release(int number) {
        BackupFolder folder = folder(number);
        try {
            if (folder.putIfAbsent(MANIFEST, ABANDONED) || isAbandoned(number)) {
                folder.below(DATA).clear();
            }
            folder.delete(UNFINISHED);
        } catch (IOException e) {
            report.warn("unused objects stay in " + folder + ": " + BackupException.describe(e));
        }
    }
}
