package io.quorate.failover.backup;

import io.quorate.statemachine.cluster.protocol.BackupOps;
import io.quorate.topology.ClusterId;
import io.quorate.topology.ShardId;
import io.quorate.wal.io.DiskErrors;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a backup from being deleted while it is read. The reader writes its note and then looks for the mark {@code expired}; a {@link
 * PlaceSweep} writes that mark and then looks for notes. So at least one of them sees the other. A hold ends by itself, in case its reader
 * never returns.
 *
 * @param holder the same for each attempt of one restore
 */
record BackupHold(BackupFolder place, int number, UUID holder) {
    /** An interrupted restore may be repeated days later. */
    static final Duration OF_RESTORE = Duration.ofDays(7);

    static final Duration OF_CHECK = Duration.ofDays(1);
    static final Duration OF_START = Duration.ofMinutes(10);

    private static final Logger log = LoggerFactory.getLogger(BackupHold.class);

    /** @param shards all that are restored */
    static BackupHold ofRestore(BackupFolder place, int number, ClusterId target, List<ShardId> shards) {
        return new BackupHold(place, number, holderOf(target, shards));
    }

    static UUID holderOf(ClusterId target, List<ShardId> shards) {
        String restore =
                target + " " + shards.stream().map(ShardId::value).sorted().toList();
        return UUID.nameUUIDFromBytes(restore.getBytes(StandardCharsets.UTF_8));
    }

    private List<PlaceNote> notes() throws IOException {
        return PlaceListing.notesOf(place).stream()
                .filter(note -> note.kind() == PlaceNote.Kind.HOLD && note.number() == number)
                .filter(note -> note.id().equals(holder))
                .toList();
    }

    /**
     * Takes or renews the hold.
     *
     * @param unheld hears why the place does not take the note, as with credentials that only read
     * @return whether an earlier attempt had the hold
     * @throws IOException if the backup was deleted before
     */
    boolean take(long nowMillis, Duration span, Consumer<String> unheld) throws IOException {
        long untilMillis = nowMillis + span.toMillis();
        List<PlaceNote> earlier = notes();
        if (earlier.stream().noneMatch(note -> note.holdsAt(untilMillis - span.toMillis() / 8))) {
            try {
                place.putIfAbsent(
                        new PlaceNote(number, PlaceNote.Kind.HOLD, untilMillis, 0, holder).name(), Bytes.EMPTY);
            } catch (IOException e) {
                unheld.accept(DiskErrors.describe(e));
            }
        }
        if (earlier.stream().anyMatch(note -> note.holdsAt(nowMillis))) {
            return true;
        }
        // A sweep deletes the mark after the manifest, so these two must be read in this order.
        BackupFolder folder = place.ofBackup(number);
        if (!folder.list(BackupPlace.EXPIRED).isEmpty()
                || folder.list(BackupPlace.MANIFEST).isEmpty()) {
            release();
            throw new IOException(folder + " has just expired or been deleted; choose another backup");
        }
        return false;
    }

    /** Ends a hold, and returns whether that is certain. It is not if the place lacks the backup, because it may be another storage. */
    static boolean end(BackupPlace place, BackupOps.Hold named) {
        BackupHold hold = new BackupHold(place.root(), named.number(), named.holder());
        hold.release();
        try {
            return hold.notes().isEmpty()
                    && !place.folder(named.number()).list(BackupPlace.MANIFEST).isEmpty();
        } catch (IOException e) {
            log.debug("{} may stay", named, e);
            return false;
        }
    }

    void release() {
        try {
            for (PlaceNote note : notes()) {
                place.delete(note.name());
            }
        } catch (IOException e) {
            log.debug("the hold on backup {} in {} stays until its time is over", number, place, e);
        }
    }
}
