package io.quorate.gossip.replication;

import io.quorate.wal.merge.Origin;
import io.quorate.wal.merge.VersionVector;
import java.util.Collection;
import java.util.Optional;

/**
 * Chooses the origin of a replica's writes, once after each start. No disk can tell that it has gone back to an earlier state, so the
 * replica continues its sequence numbers only if its peers confirm them. Otherwise it writes as a new origin until it stops.
 */
final class OwnOrigin {
    /** Above every version of a replica set. */
    private static final long TEMPORARY = 1L << 47;

    private final ShardMark mark;
    private final Origin self;
    private final long versionAtStart;
    private Optional<Origin> chosen = Optional.empty();
    private boolean confirmed;

    OwnOrigin(Origin member, ShardMark mark, long versionAtStart) {
        this.mark = mark;
        this.self = mark.on(member);
        this.versionAtStart = versionAtStart;
    }

    Origin get() {
        return chosen.orElse(self);
    }

    boolean isChosen() {
        return chosen.isPresent();
    }

    /**
     * Checks whether the replica has all that it may have forgotten. If the set has changed meanwhile, a removed replica may hold some of
     * that. The writes of other origins count too, because a counter's share must not continue from before a collected deletion.
     * A sole replica is never confirmed, because it may have forgotten that others were added.
     */
    void check(Collection<PeerView> peers, VersionVector applied, long version) {
        if (chosen.isEmpty()) {
            confirmed |= !peers.isEmpty()
                    && version == versionAtStart
                    && peers.stream()
                            .allMatch(peer -> peer.version == version
                                    && peer.earliest.filter(applied::covers).isPresent());
            confirmed &= peers.stream().allMatch(peer -> peer.durable.get(self) <= applied.get(self));
        }
    }

    boolean isConfirmed() {
        return confirmed;
    }

    void choose(long random) {
        chosen = Optional.of(confirmed ? self : temporary(random));
    }

    private Origin temporary(long random) {
        return mark.on(new Origin(self.peer(), TEMPORARY + Math.floorMod(random, TEMPORARY)));
    }
}
