package io.quorate.failover.backup;

import io.quorate.topology.ClusterId;
import io.quorate.wal.archive.ArchiveDamagedException;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.resource.BackgroundRead;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.zip.CRC32C;

/**
 * Reads the scheduled backups of a place back, a bounded number of bytes at a time, and notes the results there. A piece that backups share
 * is read once for all of them. An instance remembers where it stopped; the next leader continues from the notes. Not thread-safe.
 */
final class ReadBack {
    /** An object is not read again before all could have been read this many times. */
    private static final int SPARE_TIME = 8;

    private static final Reading UNREAD = new Reading(0, false);

    private final Map<StoredPiece, Reading> readings = new HashMap<>();
    private Optional<Cursor> cursor = Optional.empty();
    private long budgetBytes;

    private record Reading(long millis, boolean intact) {
        Reading later(Reading other) {
            return other.millis > millis ? other : this;
        }
    }

    /** A piece of which some objects are read. */
    private static final class Cursor {
        private final StoredPiece piece;
        private final CRC32C checksum = new CRC32C();
        private int next;

        Cursor(StoredPiece piece) {
            this.piece = piece;
        }
    }

    /** Returns the rate that the caller keeps to, given the backups that it saw last. */
    static BackgroundRead rateFor(List<KeptBackup> backups) {
        boolean allRead = !backups.isEmpty()
                && backups.stream()
                        .allMatch(backup ->
                                backup.verified().isPresent() || backup.damage().isPresent());
        return allRead ? BackgroundRead.OLD_BACKUP : BackgroundRead.NEW_BACKUP;
    }

    /**
     * Reads the backups that were never read, the newest first, and then those with a piece that was last read an interval ago.
     *
     * @param bytes it stops after the object that exceeds these
     * @return whether it has stopped before the end
     */
    boolean advance(PlaceSurvey survey, ClusterId cluster, long bytes, long intervalMillis, long nowMillis)
            throws IOException {
        List<SurveyedBackup> backups = new ArrayList<>(survey.scheduledBy(cluster));
        Collections.reverse(backups);
        learnFrom(backups, nowMillis);
        budgetBytes = bytes;
        long sizeBytes = backups.isEmpty() ? 0 : backups.get(0).info().sizeBytes();
        long spanMillis = Math.max(
                intervalMillis,
                SPARE_TIME * BackgroundRead.OLD_BACKUP.timeFor(sizeBytes).toMillis());
        LongPredicate isRecent = millis -> millis > 0 && Math.abs(nowMillis - millis) < spanMillis;
        // Only the newest backup goes before all others, so that new ones cannot starve an old one.
        backups.subList(Math.min(1, backups.size()), backups.size()).sort(Comparator.comparingLong(ReadBack::sinceOf));
        for (SurveyedBackup backup : backups) {
            boolean isDue = !isRecent.test(sinceOf(backup)) || backup.isGood() && hasDamagedPiece(backup);
            if (isDue && backup.missing().isEmpty() && !check(survey, backup, isRecent, nowMillis)) {
                return true;
            }
        }
        return false;
    }

    private static long sinceOf(SurveyedBackup backup) {
        return backup.lastCheck()
                .map(note -> note.kind() == PlaceNote.Kind.VERIFIED ? note.sinceMillis() : note.millis())
                .orElse(0L);
    }

    /** Damage that a command has found puts all pieces of that backup in doubt, whichever other backups have them. */
    private void learnFrom(List<SurveyedBackup> backups, long nowMillis) {
        Set<StoredPiece> kept = new HashSet<>();
        Map<StoredPiece, Long> doubted = new HashMap<>();
        for (SurveyedBackup backup : backups) {
            kept.addAll(backup.contents().pieces());
            backup.lastCheck()
                    .ifPresent(note -> backup.contents().pieces().forEach(piece -> {
                        if (note.kind() == PlaceNote.Kind.VERIFIED && note.sinceMillis() <= nowMillis) {
                            readings.merge(piece, new Reading(note.sinceMillis(), true), Reading::later);
                        } else if (note.sinceMillis() == 0) {
                            doubted.merge(piece, note.millis(), Math::max);
                        }
                    }));
        }
        readings.keySet().retainAll(kept);
        cursor = cursor.filter(at -> kept.contains(at.piece));
        doubted.forEach((piece, millis) ->
                readings.compute(piece, (any, known) -> known != null && known.millis() >= millis ? known : UNREAD));
    }

    private boolean hasDamagedPiece(SurveyedBackup backup) {
        return backup.contents().pieces().stream()
                .filter(StoredPiece::isRestored)
                .map(readings::get)
                .anyMatch(reading -> reading != null && !reading.intact());
    }

    /** Returns false if the budget has run out first. */
    private boolean check(PlaceSurvey survey, SurveyedBackup backup, LongPredicate isRecent, long nowMillis)
            throws IOException {
        long sinceMillis = nowMillis;
        List<StoredPiece> longestUnreadFirst = backup.contents().pieces().stream()
                .filter(StoredPiece::isRestored)
                .sorted(Comparator.comparingLong(
                        piece -> readings.getOrDefault(piece, UNREAD).millis()))
                .toList();
        for (StoredPiece piece : longestUnreadFirst) {
            while (!isRecent.test(readings.getOrDefault(piece, UNREAD).millis())) {
                // A piece that was begun is finished first, or two that take turns would never end.
                if (!read(survey, cursor.orElseGet(() -> new Cursor(piece)), nowMillis)) {
                    return false;
                }
            }
            Reading reading = readings.get(piece);
            if (!reading.intact()) {
                survey.write(backup.checked(PlaceNote.Kind.DAMAGED, nowMillis, reading.millis()));
                return true;
            }
            sinceMillis = Math.min(sinceMillis, reading.millis());
        }
        survey.write(backup.checked(PlaceNote.Kind.VERIFIED, nowMillis, sinceMillis));
        return true;
    }

    /** Returns false if the budget has run out first. */
    private boolean read(PlaceSurvey survey, Cursor at, long nowMillis) throws IOException {
        StoredPiece piece = at.piece;
        BackupFolder root = survey.place().root();
        cursor = Optional.of(at);
        boolean intact;
        try {
            for (; at.next < piece.objects(); at.next++) {
                if (budgetBytes <= 0) {
                    return false;
                }
                Bytes content = piece.form() == StoredPiece.Form.FILE
                        ? root.below(piece.path()).content().get(Integer.toString(at.next))
                        : ObjectRun.itemsOf(root.content().get(piece.path() + "/" + at.next));
                content.addTo(at.checksum);
                budgetBytes -= Math.max(content.length(), BackgroundRead.MIN_REQUEST_BYTES);
            }
            intact = piece.crc32c()
                    .filter(crc -> crc != (int) at.checksum.getValue())
                    .isEmpty();
        } catch (NoSuchFileException | ArchiveDamagedException | CorruptFormatException e) {
            intact = false;
        }
        cursor = Optional.empty();
        readings.put(piece, new Reading(nowMillis, intact));
        return true;
    }
}
