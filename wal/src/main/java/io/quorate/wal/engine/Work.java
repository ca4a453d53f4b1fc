package io.quorate.wal.engine;

import io.quorate.topology.ShardId;
import java.util.Optional;

/**
 * A kind of work, as the {@link ThreadWatch} reports it.
 *
 * @param kind a noun phrase for messages, such as "a query"
 * @param shard empty if the work is not for one shard
 */
public record Work(String kind, Optional<ShardId> shard, Pace pace) {
    /** When the work counts as blocked. At any pace, it also does once it is stuck in a log call. */
    public enum Pace {
        /** Each call ends within seconds. */
        PROMPT,
        /** A call may take any time, but does not stand still for long. */
        STEADY,
        /** A call may wait for any time. */
        ANY
    }

    public static Work of(String kind, Pace pace) {
        return new Work(kind, Optional.empty(), pace);
    }

    public static Work of(String kind, ShardId shard, Pace pace) {
        return new Work(kind, Optional.of(shard), pace);
    }

    @Override
    public String toString() {
        return kind + shard.map(id -> " of shard " + id).orElse("");
    }
}
