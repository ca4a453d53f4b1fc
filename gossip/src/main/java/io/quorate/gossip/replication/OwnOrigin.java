package io.quorate.gossip.replication;

import io.quorate.topology.Generation;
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

    /** Leaves room for every version of a replica set. */
    private static final int GENERATION_SHIFT = 40;

    private final Origin self;
    private final long versionAtStart;
    private Optional<Origin> chosen = Optional.empty();
    private boolean confirmed;

    OwnOrigin(Origin self, long versionAtStart) {
        this.self = self;
        this.versionAtStart = versionAtStart;
    }

    /**
     * Returns the origin that a replica continues across restarts. A restored shard has the same members as the shard that was backed up,
     * and must not use the sequence numbers of that shard's later writes, which tokens and contexts may name.
     */
    static Origin lasting(Origin member, Generation generation) {
        long predecessors = generation.created().value() - 1;
        return predecessors == 0
                ? member
                : new Origin(member.peer(), 2 * TEMPORARY + (predecessors << GENERATION_SHIFT) + member.joined());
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
        chosen = Optional.of(confirmed ? self : new Origin(self.peer(), TEMPORARY + Math.floorMod(random, TEMPORARY)));
    }
}
