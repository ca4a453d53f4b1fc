package io.quorate.statemachine.cluster.verdict;

import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.ship.FollowedLog.Standing;
import io.quorate.wal.ship.LogLife;
import java.util.List;

/** At feature level 9, the demotion of a split or a switchover has no condition, so it can take effect after an abort. */
public final class LateDemotion {
    /** The kind of its lapse, which the status leaves out while the shard's split or switchover is unfinished. */
    public static final String LAPSE = "demoted";

    private LateDemotion() {}

    /** Returns whether a shard of that level was the last to write its log, takes no writes, and knows of no successor. */
    public static boolean isPossible(ShardDescriptor shard, Standing standing, int featureLevel) {
        List<LogLife> timelines = standing.history().lives();
        return featureLevel == VersionSupport.EMBEDDING
                && standing.standby()
                && standing.fork().isEmpty()
                && !timelines.isEmpty()
                && timelines.get(timelines.size() - 1).group().equals(shard.groupId());
    }
}
