package io.quorate.wal.resource;

/**
 * Decides when a peer is too slow to lead, although it is not silent: it has reported that it is {@linkplain Slowdown#isStarved starved} for
 * some time, and this node has had spare CPU for all of that time. Nodes that share an overloaded processor therefore never replace each
 * other. One thread calls {@link #observe}, and any may call {@link #isLasting}.
 */
public final class Starvation {
    /** A node reports one burst of long waits for less time than this. */
    private static final long LEAST_MILLIS = 4_000;

    private final long limitMillis;
    private boolean observed;
    private long sinceMillis;
    private volatile boolean lasting;

    /** @param electionTimeoutMillis the peer may be starved for twice this time, and at least for 4 s */
    public Starvation(long electionTimeoutMillis) {
        this.limitMillis = Math.max(LEAST_MILLIS, 2 * electionTimeoutMillis);
    }

    /** Takes whether this node has spare CPU, and the peer's slowdown. Returns true each time that the starvation has lasted for a further limit. */
    public boolean observe(long nowMillis, boolean spareCpu, Slowdown peer) {
        boolean starved = spareCpu && peer.isStarved();
        boolean due = starved && observed && nowMillis - sinceMillis >= limitMillis;
        if (due || !observed) {
            sinceMillis = nowMillis;
        }
        if (due || observed && !starved) {
            lasting = due;
        }
        observed = starved;
        return due;
    }

    /** Returns true from the moment at which {@link #observe} has returned true until the starvation ends. */
    public boolean isLasting() {
        return lasting;
    }
}
