package io.quorate.failover.backup;

import io.quorate.failover.backup.BackupManifest.SavedFile;
import io.quorate.failover.backup.BackupManifest.SavedShard;
import io.quorate.failover.backup.BackupManifest.SavedState;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.archive.ArchiveDamagedException;
import io.quorate.wal.archive.ArchiveStore;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a scheduled backup shares with the one before it.
 *
 * @param shards of that backup, with only the states and files that are in the place and are young enough
 * @param startedMillis of the new backup
 */
record BackupBase(Map<ShardId, SavedShard> shards, long startedMillis) {
    /** A backup needs no object that was older than this when it began. */
    static final Duration MAX_AGE = Duration.ofDays(7);

    /** Shares nothing. */
    static BackupBase none(long startedMillis) {
        return new BackupBase(Map.of(), startedMillis);
    }

    static BackupBase of(BackupManifest previous, PlaceListing listing, long startedMillis) {
        LongPredicate isYoung = millis -> millis > 0 && Math.abs(startedMillis - millis) < MAX_AGE.toMillis();
        Map<ShardId, SavedShard> shards = new HashMap<>();
        for (SavedShard shard : previous.shards()) {
            Set<String> lacking = StoredPiece.of(shard, "").stream()
                    .filter(piece -> !piece.isIn(listing))
                    .map(StoredPiece::path)
                    .collect(Collectors.toSet());
            Optional<SavedState> state = shard.state()
                    .filter(saved -> saved.layered()
                            .filter(layered -> isYoung.test(layered.sinceMillis())
                                    && layered.digests().size()
                                            == layered.layers().size()
                                    && Stream.concat(layered.layers().stream(), layered.digests().stream())
                                            .noneMatch(run -> lacking.contains(run.path())))
                            .isPresent());
            List<SavedFile> files = shard.files().stream()
                    .filter(file -> isYoung.test(file.sinceMillis()) && !lacking.contains(file.path()))
                    .toList();
            shards.put(
                    shard.name(),
                    new SavedShard(shard.descriptor(), shard.standby(), state, files, shard.tiering(), shard.slots()));
        }
        return new BackupBase(shards, startedMillis);
    }

    BackupBase without(Set<ShardId> damaged) {
        Map<ShardId, SavedShard> others = new HashMap<>(shards);
        others.keySet().removeAll(damaged);
        return new BackupBase(others, startedMillis);
    }

    /** Begins the layer of a shard. Its constructor and its methods throw {@link ArchiveDamagedException} for damaged digests. */
    LayerWriter writer(ArchiveStore place, String path, ShardId shard) throws IOException {
        Optional<LayeredState> earlier = Optional.ofNullable(shards.get(shard))
                .flatMap(SavedShard::state)
                .flatMap(SavedState::layered);
        return new LayerWriter(place, path, earlier, startedMillis);
    }

    /** Returns the saved files by name. A version identifies a file's content only within one consensus group. */
    Map<String, SavedFile> filesOf(ShardDescriptor shard) {
        return Stream.ofNullable(shards.get(shard.shard()))
                .filter(saved -> saved.descriptor().groupId().equals(shard.groupId()))
                .flatMap(saved -> saved.files().stream())
                .collect(Collectors.toMap(SavedFile::name, file -> file));
    }
}
