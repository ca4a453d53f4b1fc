package io.quorate.statemachine.own;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.topology.ShardId;
import io.quorate.topology.api.Stable;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * An application that keeps its own state instead of keys and values in Quorate's store. It is registered, loaded from a jar and checked
 * like any other {@link Application}. Its shards need feature level 9.
 */
@Stable
public interface StatefulApplication extends Application {
    /**
     * Opens a state. Each call must return a new object that shares nothing mutable with others: a recovery, for example, opens a second
     * state beside the one that serves.
     *
     * @param directory belongs to the state until that is closed, and is deleted then. It holds a verified copy of what
     *     {@link OwnState#save} wrote, or nothing if the shard is new
     */
    OwnState open(ShardId shard, Path directory) throws Exception;

    /**
     * Returns true if a file never changes once it has been saved, like a table of an LSM tree. Only such a file may be saved as a hard
     * link. Quorate links it back instead of copying it, and does not read it again at each save.
     *
     * @param file the path within the saved directory, with slashes
     */
    default boolean isImmutable(String file) {
        return false;
    }

    /** Returns the time between a shard's checkpoints, at least 1 ms, or empty for the node's setting. The node's limit on bytes still applies. */
    default Optional<Duration> checkpointInterval(ShardId shard) {
        return Optional.empty();
    }

    /** Is not used: entries go to {@link OwnState#apply}. */
    @Override
    default ApplyResult apply(LogEntry entry, StateTransaction transaction) {
        throw new UnsupportedOperationException(
                "application '" + name() + "' keeps its own state, and cannot run on a plain store");
    }

    /** Is not used: queries go to {@link OwnState#query}. */
    @Override
    default Bytes query(Bytes query, StateView view) {
        throw new UnsupportedOperationException(
                "application '" + name() + "' keeps its own state, and cannot run on a plain store");
    }
}
