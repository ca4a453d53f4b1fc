package io.quorate.statemachine.raft.replication;

import io.quorate.wal.retry.Backoff;
import java.time.Duration;

/** Decides when the current call of an {@link EntryStream} is idle or stalled. Not thread-safe. */
final class ReplyDeadline {
    /** The limit grows with each stall. Otherwise a slow link could lose every large request before it has arrived. */
    private static final Backoff SILENCE = Backoff.inNanos(Duration.ofSeconds(30), Duration.ofMinutes(8));

    private long unanswered;
    private long silentSinceNanos;
    private int stalls;

    void opened() {
        unanswered = 0;
    }

    void sent(long nowNanos) {
        if (unanswered++ == 0) {
            silentSinceNanos = nowNanos;
        }
    }

    /** @param inTime whether the request was still awaited */
    void replied(long nowNanos, boolean inTime) {
        unanswered--;
        silentSinceNanos = nowNanos;
        if (inTime) {
            stalls = 0;
        }
    }

    /** @param probedNanos when the call was opened, or last carried the probe of a read */
    boolean isIdle(long nowNanos, long probedNanos) {
        return unanswered == 0 && Math.min(nowNanos - silentSinceNanos, nowNanos - probedNanos) > SILENCE.first();
    }

    /** Returns true if the call has stalled. The caller must then cancel it. */
    boolean expire(long nowNanos) {
        boolean stalled = unanswered > 0 && nowNanos - silentSinceNanos > SILENCE.pause(stalls);
        if (stalled) {
            stalls++;
        }
        return stalled;
    }
}
