package io.quorate.statemachine.store.apply;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Remembers why a member that receives this replica's checkpoint has to start over. The reason shows while transfers follow each other, so
 * that a member never repeats them in silence. Thread-safe.
 */
public final class TransferSetbacks {
    /** A receiver asks, or answers its leader, more often than this. */
    private static final long ACTIVE_NANOS = TimeUnit.SECONDS.toNanos(5);
    /** A transfer after a longer pause is no repetition. */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(60);

    private static final String PREFIX = "a member has to start its transfer over and may never catch up, because ";
    private static final String NO_ROOM = PREFIX + "this node has no room to keep the checkpoint and the log after it;"
            + " free disk space here, raise 'transfers.rate' on both nodes, or write less";
    private static final String TOO_SLOW = PREFIX + "the shard is written faster than it is sent;"
            + " raise 'transfers.rate' on both nodes, or write less";

    private long index = -1;
    private long sentNanos;
    private Optional<String> reason = Optional.empty();

    synchronized void sending(long checkpointIndex, long nowNanos) {
        if (index >= 0 && nowNanos - sentNanos > PAUSE_NANOS) {
            reason = Optional.empty();
        }
        index = checkpointIndex;
        sentNanos = nowNanos;
    }

    synchronized void abandoned() {
        reason = Optional.of(NO_ROOM);
    }

    /**
     * Returns the reason while a transfer runs.
     *
     * @param firstIndex of the log; it is asked only while a transfer runs
     * @param cutForRoom as {@link KeptLog#wasCutForRoom}
     */
    public Optional<String> problem(LongSupplier firstIndex, boolean cutForRoom, long nowNanos) {
        return isActive(nowNanos) ? review(firstIndex.getAsLong(), cutForRoom) : Optional.empty();
    }

    private synchronized boolean isActive(long nowNanos) {
        return index >= 0 && nowNanos - sentNanos <= ACTIVE_NANOS;
    }

    private synchronized Optional<String> review(long firstIndex, boolean cutForRoom) {
        if (firstIndex > index + 1 && (cutForRoom || reason.isEmpty())) {
            reason = Optional.of(cutForRoom ? NO_ROOM : TOO_SLOW);
        }
        return reason;
    }
}
