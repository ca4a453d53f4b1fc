package io.quorate.failover.arbiter.core;

import java.time.Duration;
import java.util.OptionalLong;

/**
 * The decisions of a standby's leader under one guard. Nothing here is durable: a new leader starts with a new instance, which only delays a
 * promotion. Times are nanoseconds of one monotonic clock. Not thread-safe.
 */
public final class TakeoverCore {
    /** A longer gap between two polls means that this process was paused, and may have missed heartbeats. */
    private static final long MAX_GAP_NANOS = 2 * LeaseTiming.INTERVAL_NANOS;

    private final long timeoutNanos;
    private ArbiterRecord seen = ArbiterRecord.MISSING;
    private PrimaryBeat direct = new PrimaryBeat(0, true);
    private OptionalLong countedUntil = OptionalLong.empty();
    private OptionalLong revokedAt = OptionalLong.empty();
    private long silenceNanos;

    public TakeoverCore(Duration promoteAfter) {
        this.timeoutNanos = promoteAfter.toNanos();
    }

    /** Notes a heartbeat that came straight from the primary. */
    public void heard(PrimaryBeat beat, long now) {
        direct = beat;
        restartSilence(now);
    }

    /** Notes a poll that failed. The primary may be unable to reach the arbiter too, so the time until the next answer is not silence. */
    public void pollFailed() {
        countedUntil = OptionalLong.empty();
    }

    /** Notes an answer of the arbiter, and returns the stage that a watching standby must log because of it. */
    public GuardStage observed(ArbiterRecord record, long now) {
        if (record.beats() != seen.beats()) {
            restartSilence(now);
        }
        silenceNanos += Math.min(now - countedUntil.orElse(now), MAX_GAP_NANOS);
        countedUntil = OptionalLong.of(now);
        seen = record;
        return switch (record.vote()) {
            case CLAIMED -> GuardStage.REVOKING;
            case RELEASED -> GuardStage.RELEASED;
            case OPEN, MISSING -> GuardStage.WATCHING;
        };
    }

    private void restartSilence(long now) {
        silenceNanos = 0;
        countedUntil = OptionalLong.of(now);
    }

    /** Returns true if the standby should now claim the record that it observed last. */
    public boolean shouldClaim() {
        return seen.vote() == Vote.OPEN && isShipping() && silenceNanos >= timeoutNanos;
    }

    /** Returns true once no lease can be left. Call it only after {@link GuardStage#REVOKING} is applied: the first call starts the wait. */
    public boolean leasesHaveEnded(long now) {
        if (revokedAt.isEmpty()) {
            revokedAt = OptionalLong.of(now);
        }
        return now - revokedAt.getAsLong() >= LeaseTiming.WAIT_NANOS;
    }

    /** Returns true if the primary meant to keep the standby up to date, by its last heartbeat on each path. */
    public boolean isShipping() {
        return seen.last().shipping() && direct.shipping();
    }

    /** Returns the last entry that the primary reported, or 0. */
    public long primaryLsn() {
        return Math.max(seen.last().lsn(), direct.lsn());
    }

    public Duration silence() {
        return Duration.ofNanos(silenceNanos);
    }
}
