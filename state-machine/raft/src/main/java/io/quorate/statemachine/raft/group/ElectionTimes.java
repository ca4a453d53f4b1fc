package io.quorate.statemachine.raft.group;

import io.quorate.wal.engine.RunningClock;
import java.time.Duration;

/**
 * How long this node lets others be silent. Each limit grows by the node's own recent pauses, during which it could not hear them.
 *
 * @param late after how long a message that a running peer sends at once is overdue; at most {@code longest}
 * @param overdue the silence after which a follower asks its leader whether it still leads
 * @param trust for how long after a leader's last message a voter refuses to help another voter replace it
 * @param longest after how long a follower replaces its leader at the latest, and a leader without a majority steps down
 */
public record ElectionTimes(Duration late, Duration overdue, Duration trust, Duration longest, RunningClock clock) {
    public long trustMillis() {
        return trust.toMillis() + clock.recentPauseMillis();
    }

    public long longestMillis() {
        return longest.toMillis() + clock.recentPauseMillis();
    }
}
