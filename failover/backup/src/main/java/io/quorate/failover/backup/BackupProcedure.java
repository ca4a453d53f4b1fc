package io.quorate.failover.backup;

import io.quorate.failover.procedure.Memo;
import io.quorate.failover.procedure.NextStep;
import io.quorate.failover.procedure.OperationStatus.Result;
import io.quorate.failover.procedure.Procedure;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import java.io.IOException;
import java.util.Optional;
import java.util.UUID;

/**
 * Writes one full backup.
 *
 * <ol>
 *   <li>Claim a number in the place, and store the claim in the memo.
 *   <li>Copy the shards. A successor keeps those that have {@link CopyReceipts}. If there are none, it abandons the claim and begins again.
 *   <li>Commit by writing the manifest. This is the point of no return; a successor adopts the committed backup.
 * </ol>
 *
 * <p>A runner copies only after the memo names its claim, so the operation commits at most one backup.
 */
final class BackupProcedure implements Procedure<Result> {
    /** The memo. */
    record Claim(UUID backup, int number) {}

    /** The two parts of a {@link BackupCreation} that need a cluster. */
    interface Copying {
        int begin() throws IOException;

        BackupManifest copy(CopyReceipts receipts, UUID id) throws IOException;
    }

    private final BackupPlace place;
    private final UUID id;

    private final Copying copying;
    private final Memo memo;
    private final BackupReport report;

    private Optional<CopyReceipts> claimed = Optional.empty();
    private Optional<BackupManifest> manifest = Optional.empty();
    private Optional<StoredBackup> committed = Optional.empty();
    private boolean undone;

    BackupProcedure(BackupPlace place, UUID id, Copying copying, Memo memo, BackupReport report) {
        this.place = place;
        this.id = id;

        this.copying = copying;
        this.memo = memo;
        this.report = report;
    }

    static void requireMarker(BackupPlace place, UUID id) throws IOException {
        if (!place.hasMarker(BackupPlace.Purpose.OPERATION, id)) {
            throw new BackupException(
                    BackupException.Reason.REFUSED,
                    "the marker of the backup cannot be read; all voters of meta need the same storage, mounted at the same path,"
                            + " and the same archiveKey");
        }
    }

    @Override
    public NextStep<Result> next(long nowNanos) {
        if (committed.isPresent()) {
            return new NextStep.Done<>(BackupSteps.resultOf(
                    report.result(committed.get(), committed.get().manifest().shards()), "written"));
        }
        if (claimed.isEmpty()) {
            return act(this::claim);
        }
        return act(manifest.isEmpty() ? this::copy : this::commit);
    }

    private void copy() throws IOException {
        CopyReceipts receipts = claimed.orElseThrow();
        try {
            manifest = Optional.of(copying.copy(receipts, id));
        } catch (IOException | RuntimeException e) {
            if (!BackupSteps.isInterrupt(e)) {
                // This throws if the runner was deposed, which leaves the claim to its successor.
                memo.write(new Claim(id, receipts.number()));
                place.release(receipts.number());
            }
            throw e;
        }
    }

    /** An earlier runner of this operation may commit first. */
    private void commit() throws IOException {
        int number = claimed.orElseThrow().number();
        try {
            finish(place.commit(number, manifest.orElseThrow()));
        } catch (IOException e) {
            if (!place.isCommitted(number, id)) {
                throw e;
            }
            adopt(number);
        }
    }

    private void adopt(int number) throws IOException {
        StoredBackup backup = place.adoptCommit(number);
        backup.manifest().gaps().forEach(report::lacks);
        finish(backup);
    }

    private static NextStep<Result> act(BackupSteps.Step step) {
        return BackupSteps.act(step, BackupCreation::failed);
    }

    private void claim() throws IOException {
        Optional<Integer> earlier = earlierClaim();
        if (earlier.isPresent()) {
            claimed = CopyReceipts.resume(place, PlaceListing.of(place.root()), earlier.get(), id, false);
            if (claimed.isPresent()) {
                return;
            }
        }
        Optional<Integer> written = settleEarlierClaim();
        if (written.isPresent()) {
            adopt(written.get());
            return;
        }
        int number = copying.begin();
        try {
            memo.write(new Claim(id, number));
        } catch (AdminException e) {
            place.release(number);
            throw e;
        }
        claimed = Optional.of(new CopyReceipts(place, number, id));
    }

    private Optional<Integer> earlierClaim() {
        return memo.read(Claim.class).filter(claim -> claim.backup().equals(id)).map(Claim::number);
    }

    /** Returns the number of the backup if an earlier runner has committed it. Otherwise no such runner can commit any more. */
    private Optional<Integer> settleEarlierClaim() throws IOException {
        Optional<Integer> earlier = earlierClaim();
        if (earlier.isPresent() && place.isCommitted(earlier.get(), id)) {
            return earlier;
        }
        requireMarker(place, id);
        if (earlier.isEmpty()) {
            return earlier;
        }
        place.endClaim(earlier.get());
        return place.isCommitted(earlier.get(), id) ? earlier : Optional.empty();
    }

    private void finish(StoredBackup backup) {
        CopyReceipts.deleteUnused(place, backup.number());
        place.unmark(id);
        committed = Optional.of(backup);
    }

    @Override
    public NextStep<Result> nextOfAbort(long nowNanos) {
        return undone ? new NextStep.Undone<>("no backup was written") : act(this::undo);
    }

    /** The marker goes last. Without it, an earlier runner has undone the backup, or this node does not see the place. */
    private void undo() throws IOException {
        Optional<Integer> earlier = earlierClaim();
        if (earlier.isPresent()
                && !place.isCommitted(earlier.get(), id)
                && place.hasMarker(BackupPlace.Purpose.OPERATION, id)) {
            place.endClaim(earlier.get());
        }
        if (earlier.isPresent() && place.isCommitted(earlier.get(), id)) {
            throw new AdminException(
                    AdminError.REFUSED, "backup " + earlier.get() + " is written, and that cannot be undone");
        }
        place.unmark(id);
        undone = true;
    }
}
