package io.quorate.wal.recovery;

import java.util.Comparator;

/**
 * The indices of one replica's log, including the entries that are not known to be committed.
 *
 * @param first the first entry that can be read; {@code last + 1} if there is none
 * @param last the last entry in the log or in a checkpoint; -1 if there is none
 * @param lastEpoch the newest epoch that the log is known to reach
 * @param committed the entries up to here are known to be the committed ones
 */
public record LogExtent(long first, long last, long lastEpoch, long committed) {
    public static final LogExtent EMPTY = new LogExtent(0, -1, 0, -1);

    /** Puts the more up-to-date log last (Raft, 5.4.1). */
    public static final Comparator<LogExtent> BY_RECENCY = Comparator.comparingLong(LogExtent::lastEpoch)
            .thenComparingLong(LogExtent::last)
            .thenComparingLong(LogExtent::committed);

    public boolean has(long index) {
        return first <= index && index <= last;
    }
}
