package io.quorate.statemachine.app;

import io.quorate.topology.api.Stable;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.FencingToken;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;

/**
 * Hears when a node leads a shard. Each registered listener has a thread of its own, which makes one call at a time. A call that blocks
 * delays only this listener, and an exception is logged and otherwise ignored.
 */
@Stable
public interface ShardListener {
    /**
     * This node leads, accepts writes, and has applied all that earlier leaders committed. The leader of a standby hears this only after
     * the promotion. Start a job on another thread and return, so that {@link #leadershipLost} can follow.
     */
    default void leadershipGained(FencingToken token) {}

    /**
     * Follows each {@link #leadershipGained}, also when the listener or the node is closed. Another node may have led for some time by
     * then, so a job must fence its writes with the token.
     */
    default void leadershipLost(FencingToken token) {}

    /** A listener that also hears of the application's entries, on the leader and on followers. */
    interface OfEntries extends ShardListener {
        /** This replica has applied an entry, and queries see its effect. Entries come in LSN order, including refused ones. */
        void applied(LogEntry entry, ApplyResult result);

        /**
         * The calls of {@link #applied} continue after this LSN, and not where they stopped, so read the state again. This happens if the
         * listener was registered after the first entry, if it is more than 16 MiB behind, if the replica installs a checkpoint, or if the
         * replica is opened again. In the last case the LSN may be lower than one that was delivered.
         */
        void gap(Lsn resumesAfter);
    }
}
