package io.quorate.wal.resource;

import java.util.function.BooleanSupplier;

/** What a {@link QueryGuard} can observe of the heap that the node shares with its host program. No method causes a collection. */
interface HostHeap {
    /**
     * @param capacityBytes the most that long-lived objects can take
     * @param usedBytes all objects, including the garbage
     * @param leftBytes what the collections have left, which may include garbage of the old generation
     */
    record Level(long capacityBytes, long usedBytes, long leftBytes) {
        long freeBytes() {
            return Math.max(0, capacityBytes - leftBytes);
        }
    }

    /**
     * What all threads but the calling one have allocated.
     *
     * @param endedThreads counts the threads that are no longer in the sum; two sums are comparable only if this is equal
     */
    record Others(long allocatedBytes, long endedThreads) {}

    /** Returns true for a collector that runs beside the program, such as ZGC. What it has left includes all newer garbage. */
    boolean isConcurrent();

    /** Returns a number that changes when a collection has emptied the space for new objects, or a concurrent one has covered the whole heap. */
    long collections();

    Level level();

    /** Returns what the calling thread has allocated since it started, or a constant if the JVM does not count that. */
    long allocatedBytes();

    Others others();

    /** Waits until the condition holds, the time has passed or the thread is interrupted. Returns whether the condition held. */
    boolean await(BooleanSupplier condition, long timeoutMillis);
}
