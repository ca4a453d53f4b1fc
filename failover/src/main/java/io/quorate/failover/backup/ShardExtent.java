package io.quorate.failover.backup;

import io.quorate.failover.backup.BackupManifest.SavedFile;
import io.quorate.failover.backup.BackupManifest.SavedShard;
import io.quorate.failover.backup.BackupManifest.SavedState;
import io.quorate.statemachine.cluster.protocol.AdminJson.IfSet;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.merge.Dot;
import io.quorate.wal.merge.VersionVector;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShippedState;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Which writes the backup of a shard holds. Pure.
 *
 * @param position empty if the shard had no state, and in backups of release 0.4
 * @param files the names of its striped files
 */
record ShardExtent(
        ShardId name, UUID group, UUID chunkGroup, boolean hasState, Optional<Position> position, Set<String> files) {

    /**
     * Where a state stands. A gossip shard takes writes while it is copied, so only bounds are known of it.
     *
     * @param atLeast the writes of a gossip shard that the state has for certain, by origin
     * @param atMost those that it may have
     */
    record Position(
            Optional<LogHistory> history,
            long lsn,
            @IfSet Map<String, Long> atLeast,
            @IfSet Map<String, Long> atMost) {

        static Position of(ShippedState.Copy copy) {
            return new Position(Optional.of(copy.history()), copy.lsn().value(), Map.of(), Map.of());
        }

        static Position between(VersionVector before, VersionVector after) {
            return new Position(Optional.empty(), 0, byOrigin(before), byOrigin(after));
        }

        private static Map<String, Long> byOrigin(VersionVector vector) {
            return vector.dots().stream()
                    .collect(Collectors.toMap(dot -> dot.origin().toString(), Dot::sequence));
        }
    }

    static ShardExtent of(SavedShard shard) {
        return new ShardExtent(
                shard.name(),
                shard.descriptor().groupId(),
                shard.descriptor().chunkGroupId(),
                shard.state().isPresent(),
                shard.state().flatMap(SavedState::position),
                shard.files().stream().map(SavedFile::name).collect(Collectors.toUnmodifiableSet()));
    }

    /** Returns whether the shards of a later backup prove to have applied every write of this one. */
    boolean isCoveredBy(Map<ShardId, ShardExtent> later) {
        if (!hasState && files.isEmpty()) {
            return true;
        }
        ShardExtent same = later.get(name);
        if (same != null
                && isContinuedBy(same)
                && (same.chunkGroup.equals(chunkGroup) || same.files.containsAll(files))) {
            return true;
        }
        // A split gives the keys to its halves, but not the files.
        return files.isEmpty()
                && later.values().stream()
                                .filter(half -> !half.name.equals(name) && isContinuedBy(half))
                                .count()
                        > 1;
    }

    private boolean isContinuedBy(ShardExtent later) {
        if (position.isEmpty() || later.position.isEmpty()) {
            return later.hasState && group.equals(later.group);
        }
        Position own = position.get();
        Position next = later.position.get();
        if (own.history().isPresent()) {
            return next.lsn() >= own.lsn()
                    && next.history()
                            .filter(history -> own.history()
                                    .get()
                                    .objectionTo(history, new Lsn(own.lsn()))
                                    .isEmpty())
                            .isPresent();
        }
        return group.equals(later.group)
                && own.atMost().entrySet().stream()
                        .allMatch(write -> next.atLeast().getOrDefault(write.getKey(), 0L) >= write.getValue());
    }
}
