package io.quorate.statemachine.raft;

import io.quorate.statemachine.raft.compat.LazyWriteBuffers;
import io.quorate.statemachine.raft.compat.PauseAwareTimeouts;
import io.quorate.statemachine.raft.compat.SharedServerPool;
import io.quorate.statemachine.raft.election.ElectionCrowd;
import io.quorate.wal.engine.Ticker;
import java.util.concurrent.Executor;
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
    void install(RaftServer.Division division, PauseAwareTimeouts.Group timeouts, EarlyPurge purge) {
        SharedServerPool.install(division, serverPool);
        caches.admit(division, purge);
        PauseAwareTimeouts.install(division, timeouts, crowd);
        if (crowd.isCrowded()) {
            PauseAwareTimeouts.endFirstElection(division);
            buffers.install(division); // A few write buffers are not worth a mapping.
        }
    }
}
