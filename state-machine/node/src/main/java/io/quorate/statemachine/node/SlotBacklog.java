package io.quorate.statemachine.node;

import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.LogSlice;
import io.quorate.wal.log.Lsn;
import java.time.Duration;

/** Finds out what the receiver of a slot lacks. Blocking. API: internal. */
public final class SlotBacklog {
    private SlotBacklog() {}

    /** Returns false if the log shows that it has only entries of its own, such as confirmations, after one LSN and up to another. */
    public static boolean mayHaveWrites(ClusterAdmin admin, ShardId shard, Lsn after, Lsn upTo) {
        try {
            for (Lsn next = after.next(); next.compareTo(upTo) <= 0; ) {
                LogSlice slice = admin.tail(shard, next, Duration.ZERO);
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
