package io.quorate.statemachine.cluster.ship;

import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.archive.ArchiveManifest;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.LogLife;
import io.quorate.wal.ship.OwnedKeys;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * Decides whether a shard may write to an archive. The owner is the last timeline in the manifest's history, so every write names it, and
 * so did earlier releases. It passes only to a shard that has taken the owner's place. Pure.
 *
 * @param history of the shard that wants to write
 * @param isSeparate tells the histories of which the lineage knows that this shard only has a copy
 */
record ArchiveOwner(ShardDescriptor shard, LogHistory history, OwnedKeys keys, Predicate<LogHistory> isSeparate) {
    static ArchiveOwner of(ManagedShard shard, BiPredicate<ManagedShard, LogHistory> isSeparate) {
        return new ArchiveOwner(
                shard.descriptor(),
                shard.shipping().standing().history(),
                shard.shipping().ownedKeys(),
                other -> isSeparate.test(shard, other));
    }

    /** Returns why the shard must neither continue nor prune an archive. */
    Optional<String> objectionTo(ArchiveManifest manifest, String place) {
        return manifest.history()
                .objectionTo(history, manifest.end())
                .map(why -> "it is not of this shard's log: " + why)
                .or(() -> objectionTo(manifest.shard(), manifest.history()))
                .map(why -> "the archive at " + place + ", begun by shard " + manifest.shard()
                        + ", belongs to another shard or cluster (" + why + "); choose a new place");
    }

    /** Returns whether a new archive must begin with a state, because the first entries of the log would name the original as its owner. */
    boolean mustBeginWithState() {
        return history.life() > 1
                && objectionTo(shard.shard(), new LogHistory(history.lives().subList(0, 1)))
                        .isPresent();
    }

    private Optional<String> objectionTo(ShardId begunBy, LogHistory archived) {
        List<LogLife> later = history.lives().subList(archived.life(), history.life());
        if (archived.life() == 0 || later.isEmpty()) {
            return Optional.empty();
        }
        if (later.stream().anyMatch(LogLife::besides)) {
            return Optional.of("this shard is a restored copy");
        }
        if (isHalfOf(begunBy, archived)) {
            return Optional.of("this shard is a half of that one");
        }
        return isSeparate.test(archived) ? Optional.of("this shard is an independent copy") : Optional.empty();
    }

    /** A half that has switched over and back may continue what its standby began under another name. */
    private boolean isHalfOf(ShardId begunBy, LogHistory archived) {
        return !keys.isAll()
                && keys.rules().get(keys.rules().size() - 1).shard().equals(shard.shard())
                && !begunBy.equals(shard.shard())
                && archived.lives().stream().noneMatch(life -> life.group().equals(shard.chunkGroupId()));
    }
}
