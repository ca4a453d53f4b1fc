package io.quorate.wal.resource;

import java.util.HashMap;
import java.util.Map;

/**
 * Shares an amount, such as bytes or places, among callers. A caller may hold at most four times what it leaves free. So a single caller can
 * use four fifths of the whole, and a caller that takes all it can still leaves room for the others. Thread-safe.
 */
public final class CallerShares {
    private static final int HELD_PER_FREE = 4;

    private final long capacity;

    // Guarded by this. A caller has an entry only while it holds something.
    private final Map<String, Long> held = new HashMap<>();
    private long used;

    public CallerShares(long capacity) {
        this.capacity = capacity;
    }

    /** Takes an amount, or returns false if that would exceed the caller's share. */
    public synchronized boolean tryTake(String caller, long amount) {
        boolean fits = fits(heldBy(caller), amount);
        if (fits) {
            take(caller, amount);
        }
        return fits;
    }

    /** Counts an amount that is in use anyway, even beyond the capacity. */
    public synchronized void take(String caller, long amount) {
        used += amount;
        held.compute(caller, (_, before) -> {
            long now = (before == null ? 0 : before) + amount;
            return now == 0 ? null : now;
        });
    }

    public void giveBack(String caller, long amount) {
        take(caller, -amount);
    }

    public synchronized long heldBy(String caller) {
        return held.getOrDefault(caller, 0L);
    }

    /** Returns what no caller holds. It is negative while {@link #take} has exceeded the capacity. */
    public synchronized long free() {
        return capacity - used;
    }

    public long capacity() {
        return capacity;
    }

    /** Returns whether the caller that holds most would be refused an amount. */
    public synchronized boolean refusesLargestHolder(long amount) {
        return !fits(held.values().stream().mapToLong(Long::longValue).max().orElse(0), amount);
    }

    private boolean fits(long heldAlready, long amount) {
        return heldAlready + amount <= HELD_PER_FREE * (free() - amount);
    }
}
