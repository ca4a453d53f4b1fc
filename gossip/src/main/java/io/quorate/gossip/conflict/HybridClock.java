package io.quorate.gossip.conflict;

import io.quorate.gossip.conflict.WriteRefusedException.Reason;
import io.quorate.wal.merge.KeyState;
import io.quorate.wal.merge.Origin;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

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

    private long monotonicMillis;

    /** A peer's wall clock at a time of the monotonic clock, which a jump of the own wall clock does not affect. */
    private record Reading(long atMillis, long theirMillis) {}

    HybridClock(long maxDriftMillis) {
        this.maxDriftMillis = maxDriftMillis;
    }

    void observe(long stamp) {
        latest = Math.max(latest, stamp);
    }

    void tick(long monotonic) {
        monotonicMillis = monotonic;
    }

    void observePeer(Origin peer, long theirMillis) {
        readings.put(peer, new Reading(monotonicMillis, theirMillis));
    }

    long delayMillis(long stamp, long nowMillis) {
        return Math.max(0, KeyState.timeMillis(stamp) - nowMillis - maxDriftMillis);
    }

    /** Returns the stamp for a new write. The clock advances only when that stamp is observed. */
    long next(long nowMillis) {
        problem(nowMillis).ifPresent(why -> {
            throw new WriteRefusedException(Reason.CLOCK_DRIFT, why);
        });
        return Math.max(latest + 1, nowMillis << KeyState.LOGICAL_BITS);
    }

    Optional<String> problem(long nowMillis) {
        if (delayMillis(latest, nowMillis) > 0) {
            return drift((KeyState.timeMillis(latest) - nowMillis) + " ms behind a write that it has applied");
        }
        int heard = 0;
        int ahead = 0;
        for (Reading reading : readings.values()) {
            long age = monotonicMillis - reading.atMillis();
            if (age <= READING_MILLIS) {
                heard++;
                ahead += reading.theirMillis() < nowMillis - age - maxDriftMillis ? 1 : 0;
            }
        }
        if (2 * ahead > heard) {
            return drift("ahead of " + ahead + " of the " + heard + " replicas that it hears");
        }
        return Optional.empty();
    }

    private Optional<String> drift(String how) {
        return Optional.of("this replica's clock is " + how + ", beyond the drift bound of " + maxDriftMillis
                + " ms; correct the clocks, or write to another replica");
    }
}
