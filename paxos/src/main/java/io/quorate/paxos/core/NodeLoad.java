package io.quorate.paxos.core;

import io.quorate.wal.resource.Slowdown;
import io.quorate.wal.resource.Timeout;

/**
 * How far a node is behind with its work. A node reports this in its pings, so that others do not take its slowness for a failure.
 *
 * @param queueMillis how long events have recently waited for the node's event loops
 * @param slowdown how much a shortage of CPU slows the node's threads
 */
public record NodeLoad(long queueMillis, Slowdown slowdown) {
    /** The longest wait that a node reports. */
    public static final long MAX_QUEUE_MILLIS = 60_000;

    /** A node whose events wait this long is too busy to do better than a slow peer. */
    private static final long BEHIND_MILLIS = 150;

    /** The load of a node that keeps up, or does not report any. */
    public static final NodeLoad NONE = new NodeLoad(0, Slowdown.NONE);

    /** Limits the wait, so that no report can suspend a timeout indefinitely. */
    public NodeLoad {
        queueMillis = Math.max(0, Math.min(MAX_QUEUE_MILLIS, queueMillis));
    }

    /** Returns true if the node could take over the work of a slow one. */
    boolean hasSpareCpu() {
        return !slowdown.isShort() && queueMillis < BEHIND_MILLIS;
    }

    /** Returns for how long a node with this load lets a peer be silent. */
    long allowedSilenceMillis(long timeoutMillis, NodeLoad peer) {
        Slowdown both = queueMillis < BEHIND_MILLIS ? slowdown.allowingFor(peer.slowdown) : slowdown.max(peer.slowdown);
        return Timeout.PEER_SILENCE.of(timeoutMillis, both);
    }

    NodeLoad max(NodeLoad other) {
        return new NodeLoad(Math.max(queueMillis, other.queueMillis), slowdown.max(other.slowdown));
    }
}
