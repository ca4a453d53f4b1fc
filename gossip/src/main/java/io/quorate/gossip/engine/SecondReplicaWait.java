package io.quorate.gossip.engine;

import io.quorate.gossip.replication.GossipReplica;
import io.quorate.gossip.replication.ReplicationSettings;
import io.quorate.wal.log.WriteConcern;
import java.util.concurrent.TimeUnit;

/**
 * Decides how long a write with the default concern waits for a second replica. A peer may answer and still take no writes, for example
 * because its disk is full. So once a write has waited for the whole timeout, no write waits until a peer has that one, as in MySQL's
 * semisynchronous replication. The event loop owns it.
 */
final class SecondReplicaWait {
    private static final WriteConcern TWO = WriteConcern.quorum(2);
    private static final long TIMEOUT_MILLIS = ReplicationSettings.DEFAULT.timeoutMillis();
    private static final long TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);

    private final GossipReplica core;

    /** The sequence number of the last write that waited for the whole timeout, or 0. */
    private long timedOut;

    SecondReplicaWait(GossipReplica core) {
        this.core = core;
    }

    /** Returns the highest own sequence number that two replicas have on disk, or 0. */
    long acknowledged() {
        return core.acknowledged(TWO);
    }

    /** Returns whether a peer is reachable and takes this replica's writes. */
    boolean isWorthWaiting() {
        return acknowledged() >= timedOut
                && core.peers().stream().anyMatch(peer -> peer.silentMillis() <= TIMEOUT_MILLIS);
    }

    /**
     * Returns whether a write that is on the local disk has waited long enough. It uses at most half of its time, so that the answer
     * reaches its caller. A caller's short deadline says nothing about the peers, so it does not end the wait of other writes.
     */
    boolean givesUp(long sequence, long waitedNanos, long remainingNanos) {
        if (waitedNanos >= TIMEOUT_NANOS) {
            timedOut = Math.max(timedOut, sequence);
            return true;
        }
        return waitedNanos >= remainingNanos;
    }
}
