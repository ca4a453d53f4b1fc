package io.quorate.statemachine.client.core;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogRecord;
import java.util.Collection;
import java.util.List;

/**
 * Which other appends of a client an append keeps its order with: all that share one of its keys.
 *
 * @param followed false if its caller waits for the outcome. Later appends then come from other threads, and need not follow it
 */
public record AppendOrder(List<Bytes> keys, boolean followed) {
    /** The order of an append that follows no other one. */
    public static final AppendOrder NONE = new AppendOrder(List.of(), false);

    /** The order that all appends without a key share. */
    public static final AppendOrder KEYLESS = of(List.of(Bytes.EMPTY));

    public AppendOrder {
        keys = List.copyOf(keys);
        if (keys.size() > LogRecord.MAX_PREDECESSORS) {
            throw new IllegalArgumentException(
                    "an append has " + keys.size() + " keys; the limit is " + LogRecord.MAX_PREDECESSORS);
        }
    }

    public static AppendOrder of(Collection<Bytes> keys) {
        return new AppendOrder(
                keys.size() == 1 ? List.copyOf(keys) : keys.stream().distinct().toList(), true);
    }

    /** Returns the same order for a caller that waits for the outcome. */
    public AppendOrder awaited() {
        return new AppendOrder(keys, false);
    }

    public boolean isKeyless() {
        return keys.equals(KEYLESS.keys);
    }
}
