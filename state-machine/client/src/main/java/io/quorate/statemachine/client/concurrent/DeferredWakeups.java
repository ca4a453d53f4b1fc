package io.quorate.statemachine.client.concurrent;

import java.util.ArrayList;
import java.util.List;

/**
 * Postpones the wake-ups that a thread causes until it has produced all results of a batch. A consumer that is woken by the first result
 * sends that one alone. The client then replies with a small request, and the batches get smaller with each round trip.
 */
public final class DeferredWakeups {
    private static final ThreadLocal<List<Runnable>> PENDING = new ThreadLocal<>();

    private DeferredWakeups() {}

    /** Runs the work, which must not block, and then its wake-ups, even if it throws. */
    public static void during(Runnable work) {
        if (PENDING.get() != null) {
            work.run();
            return;
        }
        List<Runnable> pending = new ArrayList<>();
        PENDING.set(pending);
        try {
            work.run();
        } finally {
            PENDING.set(null);
            pending.forEach(Runnable::run);
        }
    }

    /** Runs work that may block, such as a user's callback. No wake-up waits for it. */
    public static void outside(Runnable work) {
        List<Runnable> pending = PENDING.get();
        PENDING.set(null);
        try {
            if (pending != null) {
                pending.forEach(Runnable::run);
                pending.clear();
            }
            work.run();
        } finally {
            PENDING.set(pending);
        }
    }

    /** Returns true within {@link #during}. What is requested there has callbacks that do not block, so they can be batched as well. */
    public static boolean isDeferring() {
        return PENDING.get() != null;
    }

    /** Runs a wake-up now, or at the end of the enclosing {@link #during}. It must not throw. */
    public static void wake(Runnable wakeup) {
        List<Runnable> pending = PENDING.get();
        if (pending == null) {
            wakeup.run();
        } else {
            pending.add(wakeup);
        }
    }
}
