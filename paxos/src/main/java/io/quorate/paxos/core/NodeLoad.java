package io.quorate.paxos.core;

/**
 * How far a node is behind with its work. A node reports this in its pings, so that others do not take its slowness for a failure.
 *
 * @param queueMillis how long events have recently waited for the node's event loops
 * @param slowdown the factor by which a shortage of CPU slows the node's threads; 1 with spare CPU
 */
public record NodeLoad(long queueMillis, int slowdown) {
    /** The longest wait that a node reports. */
    public static final long MAX_QUEUE_MILLIS = 60_000;

    /** The largest slowdown that a node reports. */
    public static final int MAX_SLOWDOWN = 30;

    /** The load of a node that keeps up, or does not report any. */
    public static final NodeLoad NONE = new NodeLoad(0, 1);

    /** Limits both values, so that no report can suspend a timeout indefinitely. */
    public NodeLoad {
        queueMillis = Math.max(0, Math.min(MAX_QUEUE_MILLIS, queueMillis));
        slowdown = Math.max(1, Math.min(MAX_SLOWDOWN, slowdown));
    }

    /**
     * Returns for how many election timeouts the node may be silent. Its network threads get only their share of the processors and
     * build up queues of their own, so they fall behind faster than the slowdown rises.
     */
    int silentTimeouts() {
        return Math.min(MAX_SLOWDOWN, slowdown * slowdown);
    }

    NodeLoad max(NodeLoad other) {
        return new NodeLoad(Math.max(queueMillis, other.queueMillis), Math.max(slowdown, other.slowdown));
    }
}
