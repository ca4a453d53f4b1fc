package io.quorate.statemachine.app;

import io.quorate.wal.log.Bytes;
import java.util.Optional;
import java.util.function.IntSupplier;

/**
 * An application that encrypts the cursors of its pages, as one of tables does. All shards of a route must open each other's cursors, so
 * queries use a key of the whole cluster, which the host supplies. A command's outcome may depend only on the log, so the host also logs
 * that key in each shard whose commands need it. Thread-safe.
 */
public interface SealsCursors {
    /** The host calls this before the first query. Without it, queries seal nothing. */
    void useCursorKey(CursorKeySource source);

    /** Tells queries the feature level of their shard. The replica calls this before the first query. */
    void useFeatureLevel(IntSupplier level);

    /** Returns a query whose answer has bytes if the host should log {@link #commandToLogKey}; empty while no command needs the key. */
    Optional<Bytes> queryForMissingKey();

    /** Returns the command that stores the key in a shard of feature level 14; empty if the key cannot be read now. */
    Optional<Bytes> commandToLogKey();
}
