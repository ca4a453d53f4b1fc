package io.quorate.statemachine.raft.election;

import io.quorate.statemachine.raft.group.ElectionTimes;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Notices when a follower has not heard its leader for the longest election timeout. Ratis compares the silence with a timeout only after
 * it has slept for that timeout, so alone it may take twice as long.
 *
 * <p>The node's timer owns {@link #check}, and any thread may call {@link #isDistrusted}.
 */
public final class LeaderSilence {
    /** The result of a check. */
    public enum Verdict {
        NOTHING_NEW,
        /** Heartbeats are overdue. This is repeated until the timeout. */
        LATE,
        /** This is reported once for each silence. */
        TIMED_OUT
    }

    private final ElectionTimes times;
    private final LongSupplier silenceMillis;
    private long dueNanos;
    private boolean reported;
    private boolean overdue;

    /** @param silenceMillis the time since the leader's last message; 0 if this replica follows no leader, or is handling a message */
    public LeaderSilence(ElectionTimes times, LongSupplier silenceMillis, long nowNanos) {
        this.times = times;
        this.silenceMillis = silenceMillis;
        this.dueNanos = nowNanos;
    }

    /** Reads the silence only when it could have reached a limit. */
    public Verdict check(long nowNanos) {
        if (nowNanos - dueNanos < 0) {
            return Verdict.NOTHING_NEW;
        }
        long silence = silenceMillis.getAsLong();
        long late = times.overdueMillis();
        long left = times.longestMillis() - silence;
        long period = times.overdue().toMillis(); // A shortage of CPU may end at any time.
        long untilLate = silence < late ? Math.min(period, late - silence) : period;
        dueNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(left > 0 ? Math.min(left, untilLate) : period);
        overdue = silence >= late && left > 0;
        boolean first = !reported;
        reported = left <= 0;
        if (left <= 0) {
            return first ? Verdict.TIMED_OUT : Verdict.NOTHING_NEW;
        }
        return silence >= late ? Verdict.LATE : Verdict.NOTHING_NEW;
    }

    /** Returns true if the last check found heartbeats overdue, and the timeout still to come. */
    public boolean isLate() {
        return overdue;
    }

    /** Returns true if this voter would help another one to replace the leader. */
    public boolean isDistrusted() {
        return silenceMillis.getAsLong() >= times.trustMillis();
    }
}
