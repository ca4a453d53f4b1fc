package io.quorate.failover.backup;

import io.quorate.failover.backup.BackupManifest.SavedFile;
import io.quorate.failover.backup.BackupManifest.SavedShard;
import io.quorate.failover.backup.BackupManifest.SavedState;
import io.quorate.statemachine.cluster.metadata.AdminJson.IfSet;
import io.quorate.statemachine.store.replica.LogChain;
import io.quorate.topology.ShardId;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.log.Bytes;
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
 * @param backup the id of the manifest that has it
 * @param position empty if the shard had no state, and in backups of release 0.4
 * @param files the names of its striped files
 */
record ShardExtent(
        UUID backup,
        ShardId name,
        UUID group,
        UUID chunkGroup,
        boolean hasState,
        Optional<Position> position,
        Set<String> files) {

    /**
     * Where a state stands. A gossip shard takes writes while it is copied, so only bounds are known of it.
     *
     * @param atLeast the writes of a gossip shard that the state has for certain, by origin
     * @param atMost those that it may have
     * @param chain the {@link LogChain} of a Raft or Paxos shard just after the copy
     * @param restoredFrom the id in the mark of the restore that created a gossip shard; only a restore under the shard's own name has a manifest's id there
     */
    record Position(
            Optional<LogHistory> history,
            long lsn,
            @IfSet Map<String, Long> atLeast,
            @IfSet Map<String, Long> atMost,
            Optional<Bytes> chain,
            Optional<UUID> restoredFrom) {

        static Position of(ShippedState.Copy copy) {
            return new Position(
                    Optional.of(copy.history()),
                    copy.lsn().value(),
                    Map.of(),
                    Map.of(),
                    Optional.empty(),
                    Optional.empty());
        }

        static Position between(VersionVector before, VersionVector after, Optional<UUID> restoredFrom) {
            return new Position(Optional.empty(), 0, byOrigin(before), byOrigin(after), Optional.empty(), restoredFrom);
        }

        Position with(Optional<Bytes> checksums) {
            return new Position(history, lsn, atLeast, atMost, checksums, restoredFrom);
        }

        private Optional<LogChain> decodedChain() {
            return chain.map(bytes -> Decoder.decode("the checksums of a log", bytes, LogChain::read));
        }

        private static Map<String, Long> byOrigin(VersionVector vector) {
            return vector.dots().stream()
                    .collect(Collectors.toMap(dot -> dot.origin().toString(), Dot::sequence));
        }
    }

    static ShardExtent of(UUID backup, SavedShard shard) {
        return new ShardExtent(
                backup,
                shard.name(),
                shard.descriptor().groupId(),
                shard.descriptor().chunkGroupId(),
                shard.state().isPresent(),
                shard.state().flatMap(SavedState::position).map(position -> position.with(Optional.empty())),
                shard.files().stream().map(SavedFile::name).collect(Collectors.toUnmodifiableSet()));
    }

    /**
     * Returns whether all replicas of a shard went back in time between two backups, as to disk images. Its history does not show that,
     * and only the next backup can tell, because the log grows again and its checksums reach back only so far.
     */
    static boolean wentBack(SavedShard earlier, SavedShard next) {
        Optional<Position> before = earlier.state()
                .flatMap(SavedState::position)
                .filter(position -> position.history().isPresent());
        if (before.isEmpty()
                || !earlier.descriptor().groupId().equals(next.descriptor().groupId())) {
            return false;
        }
        return next.state()
                .flatMap(SavedState::position)
                .map(after -> after.lsn() < before.get().lsn()
                        || before.get()
                                .decodedChain()
                                .flatMap(old -> after.decodedChain().filter(old::contradicts))
                                .isPresent())
                .orElse(true);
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
        // A split gives the keys to its halves, but not the files. A half that was split again proves nothing about its
        // sibling.
        int timelines =
                position.flatMap(Position::history).map(LogHistory::life).orElse(0);
        long halves = later.values().stream()
                .filter(half -> !half.name.equals(name) && isContinuedBy(half))
                .flatMap(half -> half.position.flatMap(Position::history).stream())
                .filter(history -> history.life() == timelines + 1)
                .distinct()
                .count();
        return files.isEmpty() && halves > 1;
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
        // Gossip shards on the same nodes number their writes alike, so the vector of another group proves nothing by
        // itself.
        return (group.equals(later.group) || next.restoredFrom().equals(Optional.of(backup)))
                && own.atMost().entrySet().stream()
                        .allMatch(write -> next.atLeast().getOrDefault(write.getKey(), 0L) >= write.getValue());
    }
}
