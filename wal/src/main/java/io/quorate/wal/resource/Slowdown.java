package io.quorate.wal.resource;

/**
 * How much a shortage of CPU slows a node's threads. Pass it to a row of {@link Timeout}; only codecs and reports read the number.
 *
 * @param factor from 1, on a node with spare CPU, to 30
 */
public record Slowdown(int factor) {
    private static final int MAX_FACTOR = 30;

    /** From this factor on, a runnable thread waits 150 ms for a processor, so that a write takes about a second. */
    private static final int STARVED_FACTOR = 6;

    /** The slowdown of a node with spare CPU. */
    public static final Slowdown NONE = new Slowdown(1);

    /** The largest slowdown. */
    public static final Slowdown MAX = new Slowdown(MAX_FACTOR);

    /** Limits the factor, so that no report can suspend a timeout indefinitely. */
    public Slowdown {
        factor = Math.max(1, Math.min(MAX_FACTOR, factor));
    }

    /** Returns the slowdown that is nearest to a number. */
    public static Slowdown of(long factor) {
        return factor <= 1 ? NONE : new Slowdown((int) Math.min(MAX_FACTOR, factor));
    }

    /** Returns true if ordinary timeouts would expire without a failure. */
    public boolean isShort() {
        return factor > 1;
    }

    /** Returns true if the node is too slow to lead while others have spare CPU. */
    public boolean isStarved() {
        return factor >= STARVED_FACTOR;
    }

    /** Returns this slowdown, or the largest one that is not {@linkplain #isStarved starved}. */
    public Slowdown belowStarved() {
        return of(Math.min(factor, STARVED_FACTOR - 1));
    }

    /** Returns the slowdown of an exchange between two nodes, for a wait whose expiry only repeats work. */
    public Slowdown max(Slowdown other) {
        return factor >= other.factor ? this : other;
    }

    /**
     * Returns the slowdown for a wait after which a node with this slowdown gives up on a peer. A node with spare CPU could take over, so
     * it counts the peer's report as 2 at most. Nodes that share an overloaded processor gain nothing by an election, so the limit grows
     * with the square of the node's own slowdown, and ends at 4.
     */
    public Slowdown allowingFor(Slowdown peer) {
        return max(of(Math.min(peer.factor, 2 * factor * factor)));
    }
}
