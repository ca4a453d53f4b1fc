package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.wal.engine.ConsensusGroup;
import io.quorate.wal.engine.LogProgress;

/** Gives the tests of other packages a view of a replica's consensus log, whatever its engine. */
public final class ReplicaLogs {
    private ReplicaLogs() {}

    public static boolean isClosed(ManagedShard replica) {
        return ((ShardReplica) replica).group().status() == ConsensusGroup.Status.CLOSED;
    }

    public static LogProgress progress(ManagedShard replica) {
        return ((ShardReplica) replica).group().progress();
    }
}
