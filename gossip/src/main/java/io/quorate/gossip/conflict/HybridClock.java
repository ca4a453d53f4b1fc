package io.quorate.gossip.conflict;

import io.quorate.gossip.conflict.WriteRefusedException.Reason;
import io.quorate.wal.merge.KeyState;
import io.quorate.wal.merge.Origin;
import java.util.HashMap;
import java.util.Map;

/**
 * A hybrid logical clock (Kulkarni et al., Logical Physical Clocks, 2014) in one number: 48 bits of milliseconds and 16 bits that count.
 * A stamp is higher than those of all writes that its replica had applied.
 */
final class HybridClock {
    /** How long a peer's reading counts, so that a replica that is cut off takes writes again. */
    private static final long READING_MILLIS = 60_000;

    private final long maxDriftMillis;
    private final Map<Origin, Reading> readings = new HashMap<>();
    private long latest;

    private record Reading(long atMillis, boolean ahead) {}

    HybridClock(long maxDriftMillis) {
        this.maxDriftMillis = maxDriftMillis;
    }

    void observe(long stamp) {
        latest = Math.max(latest, stamp);
    }

    void observePeer(Origin peer, long theirMillis, long nowMillis) {
        readings.put(peer, new Reading(nowMillis, theirMillis < nowMillis - maxDriftMillis));
    }

    long delayMillis(long stamp, long nowMillis) {
        return Math.max(0, KeyState.timeMillis(stamp) - nowMillis - maxDriftMillis);
    }

    /** Returns the stamp for a new write. The clock advances only when that stamp is observed. */
    long next(long nowMillis) {
        if (delayMillis(latest, nowMillis) > 0) {
            throw drift((KeyState.timeMillis(latest) - nowMillis) + " ms behind a write that it has applied");
        }
        int heard = 0;
        int ahead = 0;
        for (Reading reading : readings.values()) {
            if (Math.abs(nowMillis - reading.atMillis()) <= READING_MILLIS) {
                heard++;
                ahead += reading.ahead() ? 1 : 0;
            }
        }
        if (2 * ahead > heard) {
            throw drift("ahead of " + ahead + " of the " + heard + " replicas that it hears");
        }
        return Math.max(latest + 1, nowMillis << KeyState.LOGICAL_BITS);
    }

    private WriteRefusedException drift(String how) {
        return new WriteRefusedException(
                Reason.CLOCK_DRIFT,
                "this replica's clock is " + how + ", beyond the drift bound of " + maxDriftMillis
                        + " ms; correct the clocks, or write to another replica");
    }
}
