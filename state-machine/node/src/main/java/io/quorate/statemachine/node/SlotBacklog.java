package io.quorate.statemachine.node;

import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.VersionSupport;
import java.util.Optional;

/** Finds out what the receiver of a slot lacks. Blocking. */
public final class SlotBacklog {
    private SlotBacklog() {}

    /** Returns false if the log shows that it has only entries of its own, such as confirmations, after one LSN and up to another. */
    public static boolean mayHaveWrites(ClusterCalls calls, ShardId shard, Lsn after, Lsn upTo) {
        try {
            for (Lsn next = after.next(); next.compareTo(upTo) <= 0; ) {
                LogOps.Slice slice = calls.onLeader(
                        LogOps.TAIL,
                        new LogOps.Tail(shard, next, Optional.of(1), 0, VersionSupport.FEATURE_LEVELS.newest()));
                if (!slice.entries().isEmpty()) {
                    return slice.entries().get(0).lsn().compareTo(upTo) <= 0;
                }
                if (slice.next().equals(next)) {
                    return true;
                }
                next = slice.next();
            }
            return false;
        } catch (AdminException e) {
            if (e.kind() != AdminError.TRUNCATED) {
                throw e;
            }
            return true;
        }
    }
}
