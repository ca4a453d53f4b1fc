package io.quorate.failover.backup;

import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads a whole backup for an operator, as a restore would, and notes the result in the place. */
final class BackupCheck {
    private static final Logger log = LoggerFactory.getLogger(BackupCheck.class);

    private BackupCheck() {}

    static StoredBackup run(BackupPlace place, Optional<Integer> number, BackupReport report, LongSupplier clock)
            throws IOException {
        // A place that only earlier releases write has no use for notes.
        boolean takesNotes = !place.root().list("owner").isEmpty();
        StoredBackup backup;
        try {
            backup = place.open(number);
        } catch (UnusableManifestException e) {
            if (takesNotes) {
                // The note is of no backup, because the key may be wrong. It only makes the schedule read the manifests
                // again.
                note(place.root(), e.number, new UUID(0, 0), PlaceNote.Kind.DAMAGED, clock.getAsLong(), 0);
            }
            throw e;
        }
        if (!takesNotes) {
            backup.verify(backup.manifest().shards(), report);
            return backup;
        }
        long startedMillis = clock.getAsLong();
        BackupHold hold = new BackupHold(place.root(), backup.number(), UUID.randomUUID());
        hold.take(startedMillis, BackupHold.OF_CHECK, why -> log.debug("the backup is read without a hold: {}", why));
        try {
            backup.verify(backup.manifest().shards(), report);
            note(
                    place.root(),
                    backup.number(),
                    backup.manifest().id(),
                    PlaceNote.Kind.VERIFIED,
                    clock.getAsLong(),
                    startedMillis);
            return backup;
        } catch (DamagedBackupException e) {
            note(place.root(), backup.number(), backup.manifest().id(), PlaceNote.Kind.DAMAGED, clock.getAsLong(), 0);
            throw e;
        } finally {
            hold.release();
        }
    }

    private static void note(
            BackupFolder place, int number, UUID id, PlaceNote.Kind result, long nowMillis, long sinceMillis) {
        try {
            List<PlaceNote> earlier = PlaceListing.notesOf(place).stream()
                    .filter(note -> note.isCheck() && note.id().equals(id))
                    .toList();
            long millis = earlier.stream().mapToLong(note -> note.millis() + 1).reduce(nowMillis, Math::max);
            place.putIfAbsent(new PlaceNote(number, result, millis, sinceMillis, id).name(), Bytes.EMPTY);
            for (PlaceNote note : earlier) {
                place.delete(note.name());
            }
        } catch (IOException e) {
            log.debug("the result of the check is not noted in {}", place, e);
        }
    }
}
