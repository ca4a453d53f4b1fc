package io.quorate.failover.backup;

import io.quorate.failover.backup.BackupManifest.SavedShard;
import io.quorate.topology.ShardId;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * A committed backup as a {@link PlaceSurvey} has found it. Pure.
 *
 * @param missing the path of a piece that lacks objects
 * @param notes those about this backup
 */
record SurveyedBackup(Contents contents, Optional<String> missing, List<PlaceNote> notes) {
    /** What a survey keeps of a manifest, because all manifests of a place may not fit in memory. */
    record Contents(
            UUID id,
            BackupInfo info,
            BackupManifest.Succession succession,
            Optional<ScheduleDeclaration> schedule,
            Map<ShardId, ShardExtent> shards,
            List<StoredPiece> pieces) {

        /** @param shared the pieces of other backups, whose instances this one reuses */
        static Contents of(StoredBackup backup, Map<StoredPiece, StoredPiece> shared) {
            BackupManifest manifest = backup.manifest();
            return new Contents(
                    manifest.id(),
                    backup.info(manifest.shards()),
                    manifest.succession().orElse(BackupManifest.Succession.NONE),
                    manifest.schedule(),
                    manifest.shards().stream()
                            .collect(Collectors.toMap(SavedShard::name, shard -> ShardExtent.of(manifest.id(), shard))),
                    backup.pieces().stream()
                            .map(piece -> shared.computeIfAbsent(piece, first -> first))
                            .toList());
        }
    }

    int number() {
        return info().number();
    }

    BackupInfo info() {
        return contents.info();
    }

    /** Returns the result of the latest reading. */
    Optional<PlaceNote> lastCheck() {
        return notes.stream().filter(PlaceNote::isCheck).max(Comparator.comparingLong(PlaceNote::millis));
    }

    Optional<PlaceNote> verification() {
        return lastCheck().filter(note -> note.kind() == PlaceNote.Kind.VERIFIED && missing.isEmpty());
    }

    Optional<String> damage() {
        return missing.map(path -> "objects below " + path + " are missing")
                .or(() -> lastCheck()
                        .filter(note -> note.kind() == PlaceNote.Kind.DAMAGED)
                        .map(note -> "an object did not read back as it was written"));
    }

    boolean isGood() {
        return damage().isEmpty();
    }

    boolean isHeld(long nowMillis) {
        return notes.stream().anyMatch(note -> note.holdsAt(nowMillis));
    }

    boolean isPinnedFor(ShardId shard) {
        return notes.stream().anyMatch(note -> note.pins(shard));
    }

    /** Returns the shards of which it may hold writes that none of these later backups has. */
    List<ShardId> uncoveredBy(List<SurveyedBackup> later) {
        return contents.shards().values().stream()
                .filter(shard -> isPinnedFor(shard.name())
                        || later.stream()
                                .noneMatch(other -> other.contents.succession().series()
                                                == contents.succession().series()
                                        && shard.isCoveredBy(other.contents.shards())))
                .map(ShardExtent::name)
                .sorted(Comparator.comparing(ShardId::value))
                .toList();
    }

    /** Returns a note with the result of reading it. That follows the earlier ones, even if the clock does not. */
    PlaceNote checked(PlaceNote.Kind result, long nowMillis, long sinceMillis) {
        long millis = Math.max(nowMillis, lastCheck().map(PlaceNote::millis).orElse(0L) + 1);
        return new PlaceNote(number(), result, millis, sinceMillis, contents.id());
    }
}
