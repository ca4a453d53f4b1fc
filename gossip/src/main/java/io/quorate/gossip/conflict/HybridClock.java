package io.quorate.gossip.conflict;

import io.quorate.gossip.conflict.WriteRefusedException.Reason;
import io.quorate.wal.merge.KeyState;
import io.quorate.wal.merge.Origin;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A hybrid logical clock (Kulkarni et al., Logical Physical Clocks, 2014) in one number: 48 bits of milliseconds and 16 bits that count.
 * A stamp is higher than those of all writes that its replica had applied, unless one of those is beyond the drift bound. The clock
 * does not follow such a stamp, and the caller must then raise each new stamp above those of its key.
 */
final class HybridClock {
    /** How long a peer's reading counts, so that a replica that is cut off takes writes again. */
    private static final long READING_MILLIS = 60_000;

    private final long maxDriftMillis;
    private final Map<Origin, Reading> readings = new HashMap<>();
    private long latest;
    private long issued;

    private long monotonicMillis;

    /** A peer's wall clock at a time of the monotonic clock, which a jump of the own wall clock does not affect. */
    private record Reading(Origin from, long atMillis, long theirMillis) {}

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
        readings.put(peer, new Reading(peer, monotonicMillis, theirMillis));
    }

    void retainPeers(Collection<Origin> configured) {
        readings.keySet().retainAll(configured);
    }

    long delayMillis(long stamp, long nowMillis) {
        return Math.max(0, KeyState.timeMillis(stamp) - nowMillis - maxDriftMillis);
    }

    /** Notes the result of {@link #next} for a write that was taken. */
    void issued(long stamp) {
        issued = stamp;
        observe(stamp);
    }

    /** Returns whether a stamp beyond the drift bound was observed, so that {@link #next} may be below it. */
    boolean hasOutlier(long nowMillis) {
        return delayMillis(latest, nowMillis) > 0;
    }

    /**
     * Returns the stamp for a new write. The clock advances only when that stamp is issued.
     *
     * @param pending the last issued write is not applied yet, so its stamp cannot be read from its key
     */
    long next(long nowMillis, boolean pending) {
        boolean wentBack = delayMillis(issued, nowMillis) > 0;
        problem(nowMillis)
                .or(() -> wentBack && pending ? drift("behind a write that it is still logging") : Optional.empty())
                .ifPresent(why -> {
                    throw new WriteRefusedException(Reason.CLOCK_DRIFT, why);
                });
        long own = wentBack ? 0 : issued;
        return Math.max((hasOutlier(nowMillis) ? own : latest) + 1, nowMillis << KeyState.LOGICAL_BITS);
    }

    Optional<String> problem(long nowMillis) {
        if (hasOutlier(nowMillis) && isBehindMost(nowMillis)) {
            return drift((KeyState.timeMillis(latest) - nowMillis) + " ms behind a write that it has applied");
        }
        int heard = count(reading -> true);
        int ahead = count(reading -> leadMillis(reading, nowMillis) < -maxDriftMillis);
        if (2 * ahead > heard) {
            return drift("ahead of " + ahead + " of the " + heard + " replicas that it hears");
        }
        return Optional.empty();
    }

    /** Returns whether the clock of a writer, or those of most peers, are ahead of this one now. */
    boolean isBehind(Origin writer, long nowMillis) {
        return isBehindMost(nowMillis)
                || count(reading -> reading.from().peer().equals(writer.peer())
                                && leadMillis(reading, nowMillis) > maxDriftMillis)
                        > 0;
    }

    private boolean isBehindMost(long nowMillis) {
        return 2 * count(reading -> leadMillis(reading, nowMillis) > maxDriftMillis) > count(reading -> true);
    }

    private long leadMillis(Reading reading, long nowMillis) {
        return reading.theirMillis() + monotonicMillis - reading.atMillis() - nowMillis;
    }

    private int count(Predicate<Reading> which) {
        int count = 0;
        for (Reading reading : readings.values()) {
            if (monotonicMillis - reading.atMillis() <= READING_MILLIS && which.test(reading)) {
                count++;
            }
        }
        return count;
    }

    private Optional<String> drift(String how) {
        return Optional.of("this replica's clock is " + how + ", beyond the drift bound of " + maxDriftMillis
                + " ms; correct the clocks, or write to another replica");
    }
}
