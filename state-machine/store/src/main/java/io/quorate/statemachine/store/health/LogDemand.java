package io.quorate.statemachine.store.health;

import java.util.Optional;

/**
 * What a replica needs of its log, for an engine that also purges between checkpoints. A parameter {@code slowest} is the index up to
 * which the engine knows that every member has the log, or -1. Thread-safe; the defaults demand nothing.
 */
public interface LogDemand {
    /** Returns the index after which absent or lagging members can use the log. The engine keeps that part as far as its heap allows. */
    default long neededAfter(long slowest) {
        return Long.MAX_VALUE;
    }

    /** Returns the index after which an explicit setting keeps the log. The engine must keep that part. */
    default long configuredAfter(long slowest) {
        return Long.MAX_VALUE;
    }

    /** Returns true once after each compaction in which the engine did not ask how far its log may go. */
    default boolean takeSkippedCompaction() {
        return false;
    }

    /** Returns the index up to which the log may go; -1 for none. It may wait for the disk. */
    default long purgeable(long slowest) {
        return -1;
    }

    /** Notes that the heap is short, but that the log up to an index could not be purged. */
    default void purgeRefused(long index) {}

    /** Notes whether the node's logs together take all the heap that they may. */
    default void crowdsHeap(boolean crowds) {}

    /** Returns true if a witness can neither shorten its log nor let it grow, so that its shard must refuse writes. */
    default boolean isOutOfHeap() {
        return false;
    }

    /** Returns why the log threatens to fill the heap, or does not last for a member that receives a checkpoint. */
    default Optional<String> problem() {
        return Optional.empty();
    }
}
