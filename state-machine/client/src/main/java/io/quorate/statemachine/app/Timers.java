package io.quorate.statemachine.app;

import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.TraceParent;
import java.util.Optional;

/**
 * The timers of a shard, which are part of its replicated state. When one is due, the leader appends its command, and {@code apply} gets
 * that like any other entry, exactly once. A refusal undoes what its entry did with timers. Valid only during the call of {@code apply}.
 */
@Stable
public interface Timers {
    /** The most bytes that a timer's id and command may have together. */
    int MAX_BYTES = 200 << 10;

    /** Returns false while the shard is below feature level 9. An entry that calls {@link #schedule} is then refused. */
    boolean isAvailable();

    /**
     * Schedules a command, and replaces the timer that has the same id.
     *
     * @param dueMillis in cluster time, so add the delay to {@link io.quorate.wal.log.LogEntry#timestampMillis}. The timer may fire later,
     *     but never earlier
     * @throws IllegalArgumentException if the id and the command exceed {@link #MAX_BYTES}
     */
    void schedule(Bytes id, long dueMillis, Bytes command);

    /**
     * Schedules a timer that belongs to a key of a route. After a split, only the half that owns the key fires it. The other form of
     * this method takes the id as that key.
     *
     * @throws IllegalArgumentException if the id, the command and the key exceed {@link #MAX_BYTES}
     */
    void schedule(Bytes id, long dueMillis, Bytes command, Bytes routingKey);

    /** Does the same for a timer that continues a trace, which must come from the entry. */
    @Internal
    default void schedule(Bytes id, long dueMillis, Bytes command, Bytes routingKey, Optional<TraceParent> trace) {
        schedule(id, dueMillis, command, routingKey);
    }

    /** Cancels a timer, even if it is due already. Returns false if no timer with this id is pending. */
    boolean cancel(Bytes id);

    /**
     * Schedules the timer that has appended this entry again, if {@code apply} then refuses the entry. Use it where the reason for the refusal
     * will pass. It has no effect on an entry that a client has appended.
     */
    default void repeatIfRefused(long dueMillis) {}
}
