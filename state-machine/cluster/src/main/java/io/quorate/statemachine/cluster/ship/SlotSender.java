package io.quorate.statemachine.cluster.ship;

import io.quorate.wal.log.AppendOutcome.Rejected;
import java.util.Optional;

/** Sends what a slot has not confirmed to its target, in a thread of its own. */
interface SlotSender extends AutoCloseable {
    void start();

    /** Whether it does what is asked for. */
    boolean serves(SlotSource source);

    /** Why the shard is to take no appends now. Asked by another thread, since its own may hang at the target. */
    default Optional<Rejected> backPressure() {
        return Optional.empty();
    }

    /** Ends since nobody wants more to be sent: where that matters to the target, it is told. */
    default void dismiss() {
        close();
    }

    /** Ends since this node no longer leads the shard. */
    default void resign() {
        close();
    }

    /** Ends at once. Another node goes on, or this one does later. */
    @Override
    void close();
}
