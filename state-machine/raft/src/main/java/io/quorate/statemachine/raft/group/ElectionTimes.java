package io.quorate.statemachine.raft.group;

import io.quorate.wal.engine.RunningClock;
import io.quorate.wal.resource.Slowdown;
import io.quorate.wal.resource.Timeout;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * How long this node lets others be silent. The limits in milliseconds grow with a shortage of CPU, and by the node's own recent pauses,
 * during which it could not hear the others. Only liveness depends on them.
 *
 * @param late after how long a message that a running peer sends at once is overdue; at most {@code longest}
 * @param overdue the silence after which a follower asks its leader whether it still leads
 * @param trust for how long after a leader's last message a voter refuses to help another voter replace it
 * @param longest after how long a follower replaces its leader at the latest, and a leader without a majority steps down
 * @param slowdown with which the limits grow
 */
public record ElectionTimes(
        Duration late,
        Duration overdue,
        Duration trust,
        Duration longest,
        RunningClock clock,
        Supplier<Slowdown> slowdown) {
    /** Returns these times for a group, whose slowdown also depends on its other members. */
    public ElectionTimes slowedBy(Supplier<Slowdown> ofGroup) {
        return new ElectionTimes(late, overdue, trust, longest, clock, ofGroup);
    }

    public long overdueMillis() {
        return Timeout.LEADER_SILENCE.of(overdue.toMillis(), slowdown.get());
    }

    public long trustMillis() {
        return Timeout.LEADER_SILENCE.of(trust.toMillis(), slowdown.get()) + clock.recentPauseMillis();
    }

    public long longestMillis() {
        return Timeout.LEADER_SILENCE.of(longest.toMillis(), slowdown.get()) + clock.recentPauseMillis();
    }
}
