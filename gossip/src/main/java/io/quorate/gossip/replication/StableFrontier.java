package io.quorate.gossip.replication;

import io.quorate.wal.merge.VersionVector;
import java.util.Collection;
import java.util.function.Consumer;

/**
 * Declares stable what two successive rounds of statuses agree on. One round is not enough: a replica whose disk went back no longer
 * reports the writes that it has lost, and a peer may have received them after its own status. The peer's next status names them.
 */
final class StableFrontier {
    private VersionVector stable = VersionVector.EMPTY;
    /** What was settled when the current round began. */
    private VersionVector candidate = VersionVector.EMPTY;

    VersionVector get() {
        return stable;
    }

    /** Ends the round if a new status of every replica has been counted. */
    void advance(VersionVector settled, PeerView own, Collection<PeerView> peers, Consumer<Action> actions) {
        if (!own.isConfirmedInRound() || !peers.stream().allMatch(PeerView::isConfirmedInRound)) {
            return;
        }
        VersionVector agreed = candidate.meet(settled);
        boolean isFinal = !own.awaitsRemoved() && peers.stream().noneMatch(PeerView::awaitsRemoved);
        if (isFinal && !stable.covers(agreed)) {
            stable = stable.join(agreed);
            actions.accept(new Action.Stable(stable));
        }
        candidate = settled;
        own.beginRound();
        peers.forEach(PeerView::beginRound);
    }
}
