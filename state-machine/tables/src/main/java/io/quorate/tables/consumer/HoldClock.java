package io.quorate.tables.consumer;

import io.quorate.tables.wire.OutboxRequests.Ready;
import java.util.OptionalLong;

/**
 * Estimates when the first lease or pause in a shard runs out. An idle shard's clock stands still, so a consumer must then advance it. The estimate
 * may be early, which costs a command, and is never much too late. Pure; the caller passes its own time in milliseconds.
 */
final class HoldClock {
    private static final long SLACK_MILLIS = 20;

    private long shardMillis = -1;

    /** A time before the shard's clock began to show {@link #shardMillis}; empty if there was no earlier read. */
    private OptionalLong sinceMillis = OptionalLong.empty();

    private OptionalLong lastReadMillis = OptionalLong.empty();

    /** Returns when the page's first held key may be free. */
    OptionalLong dueMillis(Ready page, long askedMillis) {
        if (page.freeAtMillis().isPresent() && page.clockMillis() != shardMillis) {
            shardMillis = page.clockMillis();
            sinceMillis = lastReadMillis;
        }
        lastReadMillis = OptionalLong.of(askedMillis);
        if (page.freeAtMillis().isEmpty()) {
            return OptionalLong.empty();
        }
        long leftMillis = page.freeAtMillis().get() - shardMillis + SLACK_MILLIS;
        return OptionalLong.of(sinceMillis.isPresent() ? sinceMillis.getAsLong() + leftMillis : askedMillis);
    }

    void advanced(long askedMillis) {
        sinceMillis = OptionalLong.of(askedMillis);
        lastReadMillis = sinceMillis;
    }
}
