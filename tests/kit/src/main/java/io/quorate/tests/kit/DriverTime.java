package io.quorate.tests.kit;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Moves the cluster time of one {@link ShardDriver} that serves. */
final class DriverTime {
    private DriverTime() {}

    /** Fires each timer at its due time, and returns those that have fired. */
    static List<FiredTimer> advance(ShardDriver shard, Duration duration) {
        DrivenLeader leader = shard.leader();
        long end = after(shard, duration);
        List<FiredTimer> fired = new ArrayList<>();
        fireDueTimers(shard, fired);
        while (leader.nowMillis() < end) {
            leader.moveTimeTo(Math.min(end, leader.replica().firstDueAfter(leader.nowMillis())));
            fireDueTimers(shard, fired);
        }
        return fired;
    }

    static long after(ShardDriver shard, Duration duration) {
        if (duration.isNegative()) {
            throw new IllegalArgumentException("cluster time cannot go back: " + duration);
        }
        return Math.addExact(shard.leader().nowMillis(), duration.toMillis());
    }

    private static void fireDueTimers(ShardDriver shard, List<FiredTimer> fired) {
        if (!shard.halting(() -> shard.leader().fireDueTimers(ShardDriver.MOST_STEPS, fired::add))) {
            throw new IllegalStateException("timers are still due at " + shard.now() + " after "
                    + ShardDriver.MOST_STEPS + " rounds; a timer that sets itself again needs a later due time");
        }
    }
}
