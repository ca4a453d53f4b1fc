package io.quorate.failover.backup;

import io.quorate.failover.backup.BackupException.Reason;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import io.quorate.wal.archive.ArchiveStore;
import io.quorate.wal.archive.DirectoryArchiveStore;
import io.quorate.wal.io.DiskErrors;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Creates, lists, verifies, restores and deletes the backups of one cluster at one place.
 *
 * <pre>{@code
 * Backups backups = Backups.in(Path.of("/mnt/backups"));
 * backups.create(admin);
 * backups.restore(otherAdmin, Optional.empty(), RestoreOptions.ALL);
 * }</pre>
 *
 * <p>The methods block, and run in the caller's process. They throw a {@link BackupException} about the place or a backup, and an {@link
 * io.quorate.statemachine.service.AdminException} about the cluster. {@code OperationsAdmin} lets the cluster do the work instead. Immutable.
 */
@Stable
public final class Backups {
    private final ArchiveStore store;
    private final Optional<Bytes> key;
    private final BackupListener listener;

    private Backups(ArchiveStore store, Optional<Bytes> key, BackupListener listener) {
        this.store = Objects.requireNonNull(store, "store");
        this.key = key;
        this.listener = Objects.requireNonNull(listener, "listener");
    }

    /** Returns the backups in a directory. */
    public static Backups in(Path directory) {
        return in(new DirectoryArchiveStore(directory));
    }

    /** Returns the backups in a store that does not encrypt, such as an {@code S3ArchiveStore}. */
    @Internal
    public static Backups in(ArchiveStore store) {
        return new Backups(store, Optional.empty(), BackupListener.NONE);
    }

    /** Encrypts and decrypts with an AES key of 16, 24 or 32 bytes. */
    public Backups withKey(Bytes aesKey) {
        return new Backups(store, Optional.of(BackupFolder.checkKey(aesKey)), listener);
    }

    @Internal
    public Backups withListener(BackupListener progress) {
        return new Backups(store, key, progress);
    }

    /** Adds a full backup, which shares no data with any other and never expires. */
    public BackupResult create(ClusterAdmin admin) {
        return create(admin, report());
    }

    BackupResult create(ClusterAdmin admin, BackupReport report) {
        try {
            StoredBackup backup = new BackupCreation(admin, place(report), report, false).run();
            return report.result(backup, backup.manifest().shards());
        } catch (IOException e) {
            throw new BackupException(Reason.FAILED, BackupCreation.failed(e), e);
        }
    }

    /** Returns the finished backups, the oldest first. The listener is warned of each one that is damaged, or whose manifest is unusable. */
    public List<BackupInfo> list() {
        return inspect().stream().map(BackupCondition::backup).toList();
    }

    /** As {@link #list}, with what is known of each backup. It checks whether the objects are there, but reads only the manifests. */
    @Internal
    public List<BackupCondition> inspect() {
        try {
            return place(report()).inspect(System.currentTimeMillis());
        } catch (IOException e) {
            throw new BackupException(Reason.FAILED, DiskErrors.describe(e), e);
        }
    }

    /**
     * Reads a whole backup, and fails if anything is missing or damaged, or if the messages of a proven route do not add up. It notes the result in the place, if it may write there.
     *
     * @param number empty for the newest finished backup
     */
    public BackupResult verify(Optional<Integer> number) {
        BackupReport report = report();
        try {
            StoredBackup backup = BackupCheck.run(place(report), number, report, System::currentTimeMillis);
            return report.result(backup, backup.manifest().shards());
        } catch (IOException e) {
            throw new BackupException(Reason.FAILED, DiskErrors.describe(e), e);
        }
    }

    /**
     * Deletes backups, except for the objects that other backups share. It may run beside a schedule.
     *
     * @param force whether to delete a backup that is in use or unfinished, and to end a scheduled run that is under way
     */
    public void delete(List<Integer> numbers, boolean force) {
        BackupReport report = report();
        try {
            BackupDeletion.run(place(report), numbers, force, report, System.currentTimeMillis());
        } catch (IOException e) {
            throw new BackupException(Reason.FAILED, DiskErrors.describe(e), e);
        }
    }

    /**
     * Verifies a backup, and then creates its shards. It overwrites nothing, and a repeated call continues an interrupted one.
     *
     * @param number empty for the newest finished backup
     */
    public BackupResult restore(ClusterAdmin admin, Optional<Integer> number, RestoreOptions options) {
        BackupReport report = report();
        return restore(admin, open(number, report), options, report);
    }

    static BackupResult restore(ClusterAdmin admin, StoredBackup backup, RestoreOptions options, BackupReport report) {
        RestoreScope scope = RestoreScope.of(backup, options);
        RestoreAbort abort = new RestoreAbort(NodeModules.calls(admin), scope.markId(), scope.chosen());
        return RestoreProcedure.run(new BackupRestore(admin, backup, options, report), abort);
    }

    StoredBackup open(Optional<Integer> number, BackupReport report) {
        try {
            return place(report).open(number);
        } catch (IOException e) {
            throw BackupRestore.refusal(e);
        }
    }

    BackupReport report() {
        return new BackupReport(listener);
    }

    BackupPlace place(BackupReport report) {
        return new BackupPlace(store, key, report);
    }
}
