package io.quorate.statemachine.node.ops;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Bounds for how long exports hold one shard's messages: {@value #BURST_MILLIS} ms in a burst, and a tenth of the time in the long run. Each
 * hold costs a minimum, which also bounds the entries that readers add to the log. Thread-safe.
 */
final class HoldBudget {
    static final long MAX_HOLD_MILLIS = 3000;
    static final long BURST_MILLIS = 6000;
    private static final long MIN_COST_MILLIS = 100;
    private static final int MILLIS_PER_HELD_MILLI = 10;

    record Granted(long atMillis, long costMillis) {}

    private final Map<UUID, Granted> granted = new HashMap<>();

    /** The time at which all holds so far will be paid for. */
    private long paidAtMillis = Long.MIN_VALUE;

    /** Returns for how long a hold may last, or 0 if the budget is spent. */
    synchronized long grant(UUID id, long wantedMillis, long nowMillis) {
        granted.values().removeIf(hold -> nowMillis - hold.atMillis() > MAX_HOLD_MILLIS);
        long millis = Math.clamp(wantedMillis, MIN_COST_MILLIS, MAX_HOLD_MILLIS);
        long paid = Math.max(paidAtMillis, nowMillis) + millis * MILLIS_PER_HELD_MILLI;
        if (paid - nowMillis > BURST_MILLIS * MILLIS_PER_HELD_MILLI) {
            return 0;
        }
        paidAtMillis = paid;
        granted.put(id, new Granted(nowMillis, millis));
        return millis;
    }

    /** Returns a hold that is to be released, only once. */
    synchronized Optional<Granted> take(UUID id) {
        return Optional.ofNullable(granted.remove(id));
    }

    /** Gives back the time that a hold has not used, after its release is committed. */
    synchronized void refund(Granted hold, long nowMillis) {
        long usedMillis = Math.clamp(nowMillis - hold.atMillis(), MIN_COST_MILLIS, hold.costMillis());
        paidAtMillis -= (hold.costMillis() - usedMillis) * MILLIS_PER_HELD_MILLI;
    }
}
