package io.quorate.wal.stripe.store;

import java.util.ArrayDeque;
import java.util.Queue;

/** The stripes of an object from one on, in order: the next ones are on their way while one is used. For one thread. */
final class StripesAhead {
    /** Enough to keep nodes and network busy. */
    static final int MOST = 4;

    private final StripeSource source;
    private final int most;
    private final Queue<StripeRead> underWay = new ArrayDeque<>();
    /** First stripe that was not asked for. */
    private long next;

    /** @param most stripes on their way at once; with 1 none is between two calls */
    StripesAhead(StripeSource source, long first, int most) {
        this.most = most;
        this.source = source;
        this.next = first;
    }

    /** The next one; there must be one. */
    Stripe take() throws UnreadableException {
        while (underWay.size() < most && next < source.object().stripes()) {
            underWay.add(new StripeRead(source, next++));
        }
        return underWay.remove().get();
    }
}
