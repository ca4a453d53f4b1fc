package io.quorate.statemachine.node;

import java.util.concurrent.atomic.AtomicInteger;

/** Holds an admin between two calls of a workflow, so that a test can decide what happens in between. */
public final class AdminPause {
    private AdminPause() {}

    /** Runs {@code pause} just before the admin's call with this number, counting from 1 the calls that change something. */
    public static void beforeChange(ClusterAdmin admin, int number, Runnable pause) {
        AtomicInteger changes = new AtomicInteger();
        admin.calls().fenceChanges(() -> {
            if (changes.incrementAndGet() == number) {
                pause.run();
            }
        });
    }
}
