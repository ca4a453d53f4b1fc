package io.quorate.statemachine.node.lineage.core;

import io.quorate.topology.Generation;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.LogLife;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;

/** Compares the histories of logs that began as one. Pure. */
final class Timelines {
    private Timelines() {}

    /** Returns true if a history begins with all the timelines of another. */
    static boolean begins(LogHistory history, LogHistory start) {
        return history.sharedWith(start) == start.life();
    }

    /** Returns the history to demote a primary with. A demotion needs one that continues the primary's, even if the two have branched. */
    static LogHistory continuation(LogHistory primary, LogHistory successor) {
        if (primary.isContinuedBy(successor)) {
            return successor;
        }
        Lsn after = Collections.max(List.of(last(primary).after(), primary.branchPoint(successor)));
        return primary.promoted(last(successor).group(), after, false);
    }

    static LogHistory first(LogHistory history, int timelines) {
        return new LogHistory(history.lives().subList(0, timelines));
    }

    /** Returns the group in which a shard was created, and those of its recoveries. */
    static List<UUID> groupsOf(ShardDescriptor shard) {
        List<UUID> groups = new ArrayList<>();
        for (Generation at = shard.generation().created(); at.compareTo(shard.generation()) <= 0; at = at.recovered()) {
            groups.add(ShardDescriptor.groupId(shard.cluster(), shard.shard(), at));
        }
        return groups;
    }

    static UUID lastGroupOf(LogHistory history) {
        return last(history).group();
    }

    private static LogLife last(LogHistory history) {
        return history.lives().get(history.life() - 1);
    }

    /**
     * Returns the history up to the shard's last promotion, if it has had one since it last followed a primary. Restores and recoveries are none.
     *
     * @param beganAsStandby tells the groups whose recovery began no timeline
     */
    static Optional<LogHistory> lastPromotion(
            ShardDescriptor shard, LogHistory history, Predicate<UUID> beganAsStandby) {
        List<UUID> own = groupsOf(shard);
        List<LogLife> timelines = history.lives();
        for (int i = timelines.size() - 1;
                i > 0 && own.contains(timelines.get(i).group());
                i--) {
            UUID before = timelines.get(i - 1).group();
            boolean recovery = own.contains(before)
                    && !before.equals(timelines.get(i).group())
                    && !beganAsStandby.test(timelines.get(i).group());
            if (!recovery && !timelines.get(i).besides()) {
                return Optional.of(first(history, i + 1));
            }
        }
        return Optional.empty();
    }
}
