package io.quorate.gossip.replication;

import io.quorate.wal.merge.AbsentReplicas;
import io.quorate.wal.merge.Dot;
import io.quorate.wal.merge.Origin;
import io.quorate.wal.merge.VersionVector;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The removed replicas whose writes a member still takes. While any member awaits one, no member collects a tombstone, so those writes
 * merge as if the replica had only been away. A member may stop waiting at any time, but may begin only when it learns of the removal or
 * while it joins.
 */
public final class AwaitedReplicas {
    private static final long GRACE_MILLIS = AbsentReplicas.GRACE.toMillis();

    /** All that each returned replica has. */
    private final Map<Origin, VersionVector> offers = new TreeMap<>();

    private VersionVector deadlines = VersionVector.EMPTY;
    private long wallMillis;

    AwaitedReplicas() {}

    /** Returns each awaited replica with its deadline, in milliseconds of the wall clock, in place of a sequence number. */
    public VersionVector deadlines() {
        return deadlines;
    }

    /** Continues with the {@link #deadlines} from before a restart, or with those of a peer. */
    public void resume(VersionVector known) {
        deadlines = deadlines.join(known);
    }

    /** Tells the time of the wall clock. A deadline that was set under a clock far ahead is brought forward. */
    public void tick(long nowMillis) {
        wallMillis = nowMillis;
        for (Dot deadline : deadlines.dots()) {
            if (deadline.sequence() <= nowMillis) {
                end(deadline.origin());
            } else if (deadline.sequence() > nowMillis + 2 * GRACE_MILLIS) {
                begin(deadline.origin());
            }
        }
    }

    void begin(Origin removed) {
        deadlines = deadlines.without(removed).with(new Dot(removed, wallMillis + GRACE_MILLIS));
    }

    void end(Origin replica) {
        deadlines = deadlines.without(replica);
        offers.remove(replica);
    }

    boolean contains(Origin replica) {
        return deadlines.get(replica) > 0;
    }

    /** Notes what a removed replica has, and returns the answer to it. */
    Message.Pull offered(Origin removed, VersionVector has, VersionVector durable) {
        if (!contains(removed)) {
            return new Message.Pull(Message.Pull.OFFER_DECLINED, durable);
        }
        offers.put(removed, has);
        return new Message.Pull(Message.Pull.OFFER_ACCEPTED, durable);
    }

    /** Stops waiting for the replicas whose writes have all arrived. */
    void arrived(VersionVector durable) {
        for (Origin removed : List.copyOf(offers.keySet())) {
            if (durable.covers(offers.get(removed))) {
                end(removed);
            }
        }
    }
}
