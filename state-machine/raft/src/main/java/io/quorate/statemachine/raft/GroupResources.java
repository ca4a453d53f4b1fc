package io.quorate.statemachine.raft;

import io.quorate.statemachine.raft.compat.LazyWriteBuffers;
import io.quorate.statemachine.raft.compat.PauseAwareTimeouts;
import io.quorate.statemachine.raft.compat.SharedServerPool;
import io.quorate.statemachine.raft.election.ElectionCrowd;
import io.quorate.statemachine.raft.group.ElectionTimes;
import io.quorate.wal.engine.Ticker;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.apache.ratis.server.RaftServer;

/**
 * What a node's groups share instead of having their own.
 *
 * @param serverPool completes appends and runs administrative requests
 */
record GroupResources(
        Ticker ticker, Executor serverPool, LazyWriteBuffers buffers, LogCacheBudget caches, ElectionCrowd crowd) {

    /** Returns these resources for a group whose elections never wait, because all other shards depend on it. */
    GroupResources withPrecedence() {
        return new GroupResources(ticker, serverPool, buffers, caches, ElectionCrowd.none());
    }

    /** Must be called after the group's log is opened, and before the group starts. */
    void install(RaftServer.Division division, ElectionTimes times, BooleanSupplier wanted, EarlyPurge purge) {
        SharedServerPool.install(division, serverPool);
        caches.admit(division, purge);
        PauseAwareTimeouts.install(division, times::trustMillis, times::longestMillis, crowd, wanted);
        if (crowd.isCrowded()) { // A few write buffers are not worth a mapping.
            buffers.install(division);
        }
    }
}
