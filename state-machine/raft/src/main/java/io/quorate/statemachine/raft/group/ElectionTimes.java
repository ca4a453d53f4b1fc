package io.quorate.statemachine.raft.group;

import io.quorate.wal.engine.RunningClock;
import java.time.Duration;
import java.util.function.IntSupplier;

/**
 * How long this node lets others be silent. The limits in milliseconds grow with a shortage of CPU, and by the node's own recent pauses,
 * during which it could not hear the others. Only liveness depends on them.
 *
 * @param late after how long a message that a running peer sends at once is overdue; at most {@code longest}
 * @param overdue the silence after which a follower asks its leader whether it still leads
 * @param trust for how long after a leader's last message a voter refuses to help another voter replace it
 * @param longest after how long a follower replaces its leader at the latest, and a leader without a majority steps down
 * @param slowdown as {@link io.quorate.wal.engine.CpuShortage#slowdown}
 */
public record ElectionTimes(
        Duration late, Duration overdue, Duration trust, Duration longest, RunningClock clock, IntSupplier slowdown) {
    /** Returns these times for a group that also waits for another node, which may be slower than this one. */
    public ElectionTimes alsoSlowedBy(IntSupplier other) {
        return new ElectionTimes(
                late, overdue, trust, longest, clock, () -> Math.max(slowdown.getAsInt(), other.getAsInt()));
    }

    public long overdueMillis() {
        return overdue.toMillis() * slowdown.getAsInt();
    }

    public long trustMillis() {
        return trust.toMillis() * slowdown.getAsInt() + clock.recentPauseMillis();
    }

    public long longestMillis() {
        return longest.toMillis() * slowdown.getAsInt() + clock.recentPauseMillis();
    }
}
