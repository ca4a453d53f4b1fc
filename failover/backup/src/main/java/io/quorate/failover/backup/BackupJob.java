package io.quorate.failover.backup;

import io.quorate.failover.procedure.CallerRun;
import io.quorate.failover.procedure.OperationStatus.Result;
import io.quorate.failover.procedure.Submission;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A backup or a restore at a place that the caller has opened with its own files, credentials and key. The cluster may run it only if its
 * nodes prove that they see the same storage and have the same key: they read the caller's marker, or the same manifest. Blocking.
 */
public final class BackupJob {
    private static final Set<AdminError> OBSTACLES =
            Set.of(AdminError.REFUSED, AdminError.UNSUPPORTED, AdminError.UNKNOWN_BACKUP);

    /** Submits an operation and follows it. */
    public interface Submitter {
        /**
         * Returns nothing if it does not wait for the end.
         *
         * @param inThisProcess runs the operation where the cluster cannot
         */
        Optional<BackupResult> submit(
                String kind,
                Record arguments,
                Function<Result, BackupResult> ended,
                Supplier<BackupResult> inThisProcess);
    }

    private final ClusterAdmin admin;
    private final ClusterPlaces cluster;
    private final Backups backups;
    private final String place;
    private final boolean detached;
    private final Submitter submitter;
    private final BackupReport report;

    /**
     * @param place what {@code backups} has opened: an absolute directory, or a place in S3
     * @param detached whether the caller does not wait, so that only the cluster can run the operation
     */
    public BackupJob(ClusterAdmin admin, Backups backups, String place, boolean detached, Submitter submitter) {
        this.admin = admin;
        this.cluster = new ClusterPlaces(admin);
        this.backups = backups;
        this.place = place;
        this.detached = detached;
        this.submitter = submitter;
        this.report = backups.report();
    }

    /** Beside another backup to the same place, it runs in this process and is not listed, unless it is detached. */
    public Optional<BackupResult> create() {
        try {
            return create(new BackupKind.Arguments(place, UUID.randomUUID()));
        } catch (AdminException e) {
            if (detached || e.kind() != AdminError.OPERATION_RUNNING) {
                throw e;
            }
            return Optional.of(backups.create(admin, report));
        }
    }

    private Optional<BackupResult> create(BackupKind.Arguments arguments) {
        Supplier<BackupResult> own =
                () -> runHere(BackupKind.NAME, arguments, "written", () -> backups.create(admin, report));
        if (!passes(() -> cluster.checkAllowed(place))) {
            return Optional.of(own.get());
        }
        BackupPlace opened = backups.place(report);
        try {
            opened.mark(
                    BackupPlace.Purpose.OPERATION,
                    arguments.id(),
                    admin.cluster().orElseThrow());
        } catch (IOException e) {
            throw new BackupException(BackupException.Reason.FAILED, BackupCreation.failed(e), e);
        }

        Runnable unmark = () -> opened.unmark(arguments.id());
        Supplier<BackupResult> unmarked = () -> {
            unmark.run();
            return own.get();
        };
        try {

            return passes(() -> cluster.checkShared(arguments))
                    ? submitter.submit(BackupKind.NAME, arguments, this::resultOf, unmarked)
                    : Optional.of(unmarked.get());
        } catch (AdminException e) {
            cluster.unmarkAfter(e, arguments, unmark);
            throw e;
        }
    }

    public Optional<BackupResult> restore(Optional<Integer> number, RestoreOptions options) {
        StoredBackup backup = backups.open(number, report);
        // The restore takes a hold of its own once it has begun.
        BackupHold hold = new BackupHold(backup.place(), backup.number(), UUID.randomUUID());
        try {
            hold.take(System.currentTimeMillis(), BackupHold.OF_START, why -> {});
            return restore(backup, options);
        } catch (IOException e) {
            throw BackupRestore.refusal(e);
        } finally {
            hold.release();
        }
    }

    private Optional<BackupResult> restore(StoredBackup backup, RestoreOptions options) {
        RestoreKind.Arguments arguments =
                RestoreKind.Arguments.of(place, PlaceOps.Found.of(backup, options.shards()), options);
        Supplier<BackupResult> own = () ->
                runHere(RestoreKind.NAME, arguments, "restored", () -> Backups.restore(admin, backup, options, report));
        boolean shared = passes(() -> {
            cluster.checkAllowed(place);
            cluster.checkShared(arguments);
        });
        return shared ? submitter.submit(RestoreKind.NAME, arguments, this::resultOf, own) : Optional.of(own.get());
    }

    /** Returns false if the check leaves the operation to this process. */
    private boolean passes(Runnable check) {
        try {
            check.run();
            return true;
        } catch (AdminException e) {
            if (!OBSTACLES.contains(e.kind())) {
                throw e;
            }
            if (detached) {
                throw new AdminException(
                        AdminError.NEEDS_CALLER,
                        e.getMessage() + "; without --detach, the command does the work itself",
                        e);
            }
            return false;
        }
    }

    private BackupResult runHere(String kind, Record arguments, String outcome, Supplier<BackupResult> work) {
        return CallerRun.run(
                admin,
                Submission.of(kind, arguments, false, Duration.ZERO, false),
                line -> {},
                record -> {
                    report.recordedBy(record);
                    return work.get();
                },
                result -> BackupSteps.resultOf(result, outcome));
    }

    /** Adds the cluster's warnings to the caller's own. */
    private BackupResult resultOf(Result result) {
        BackupResult stored = result.reportAs(BackupResult.class);
        stored.warnings().forEach(report::warn);
        return new BackupResult(stored.backup(), report.warnings(), stored.partial());
    }
}
