package io.quorate.gossip.engine;

import io.quorate.gossip.replication.Departure;
import io.quorate.gossip.replication.GossipReplica;
import io.quorate.gossip.replication.ReplicaSet;
import io.quorate.wal.log.MembershipException;
import io.quorate.wal.log.MembershipException.Fate;
import io.quorate.wal.merge.Origin;
import java.util.Optional;

/**
 * Judges whether a removed replica may be deleted. The event loop owns it.
 *
 * @param offered the set that the caller knows
 */
record Retirement(Origin self, ReplicaSet offered, GossipReplica core, Handover handover) {
    /** After a handover, the offer only ends the members' wait, and needs no answer. */
    boolean isComplete() {
        return core.departure() == Departure.Stage.COMPLETE
                || core.departure() != Departure.Stage.NOT_BEGUN && handover.precededRemoval();
    }

    /** Returns why waiting is of no use. */
    Optional<MembershipException> obstacle() {
        ReplicaSet known = core.replicas();
        if (known.contains(self) && known.version() > offered.version()) {
            return Optional.of(new MembershipException(
                    Fate.MEMBERS_CHANGED, "replica " + self + " is a member in the newer version " + known.version()));
        }
        if (known.contains(self) && known.version() == offered.version() && !offered.contains(self)) {
            return Optional.of(new MembershipException(
                    "replica " + self + " knows other members under the same version, " + known.version()));
        }
        return core.departure() == Departure.Stage.IMPOSSIBLE && !isComplete()
                ? Optional.of(new MembershipException(
                        "the removed replica " + self + " has writes that the members lack and can no longer merge"))
                : Optional.empty();
    }

    MembershipException timedOut() {
        return core.departure() == Departure.Stage.SENDING
                ? new MembershipException(Fate.BUSY, "the removed replica " + self + " is still passing its writes on")
                : new MembershipException(
                        Fate.INDETERMINATE,
                        "no member has confirmed the writes of the removed replica " + self
                                + "; start or upgrade the members");
    }
}
