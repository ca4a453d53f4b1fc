package io.quorate.statemachine.app;

import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import io.quorate.wal.log.Bytes;
import java.util.Optional;

/**
 * What an apply function reads and writes; reads see the writes made before them. A scan does not see the
 * writes of its own visitor. Valid during the call only.
 */
@Stable
public interface StateTransaction extends StateView, ApplyContext {
    /**
     * The version of the apply function that the log agreed on for this entry: do as that version does, whatever this build
     * could do. One of {@link Application#oldestVersion} to {@link Application#version}.
     */
    @Override
    int applyVersion();

    /** Returns whether a key belongs to this shard, as {@link ApplyContext#owns} does. */
    @Override
    default boolean owns(Bytes routingKey) {
        return true;
    }

    void put(Bytes key, Bytes value);

    /** Removes a key; a no-op if it is absent. */
    void delete(Bytes key);

    /**
     * Removes the keys from {@code from} (inclusive) to {@code to} (exclusive; empty means to the end). It does nothing if {@code to} is not
     * after {@code from}, and it cancels no timer. On Quorate's store, neither the time nor the heap that this takes grows with the range.
     * The default, for other implementations, deletes each key.
     */
    default void deleteRange(Bytes from, Optional<Bytes> to) {
        scan(from, to, (key, value) -> {
            delete(key);
            return true;
        });
    }

    /** Removes the keys that start with a prefix, as {@link #deleteRange} does. An empty prefix removes all of the application's keys. */
    default void deletePrefix(Bytes prefix) {
        deleteRange(prefix, StateView.endOfPrefix(prefix));
    }

    /** Keeps the entry's writes and timers so far, for a library that applies several commands in one entry. */
    @Internal
    default void keepChanges() {}

    /** Takes back the writes and timers since the last {@link #keepChanges}. */
    @Internal
    default void undoChanges() {
        throw new UnsupportedOperationException(getClass().getName() + " cannot undo a part of an entry");
    }

    /** Returns true if the shard is known to {@linkplain #owns own} every key, so that no routing key needs to be derived. */
    @Internal
    default boolean ownsEveryKey() {
        return false;
    }
}
