package io.quorate.tests.sequences;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.awaitility.Awaitility;

/** Polls in the calling thread, less often as time passes. */
final class Waiting {
    /** For what must happen. Only a failing run waits this long. */
    static final Duration LIMIT = Duration.ofSeconds(60);
    /** How long news may take to reach a running node, or to show in {@code status}. */
    static final Duration GRACE = Duration.ofSeconds(20);
    /** For what usually happens, where the sequence continues either way. */
    static final Duration BRIEFLY = Duration.ofSeconds(6);

    private Waiting() {}

    /** Returns whether the condition came to hold in time. */
    static boolean until(Duration timeout, BooleanSupplier condition) {
        long deadline = System.nanoTime() + timeout.toNanos();
        boolean[] holds = {false};
        Awaitility.await()
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollDelay(Duration.ZERO)
                .pollInterval((count, previous) -> Duration.ofMillis(Math.min(2000, 100L * count)))
                .forever()
                .until(() -> {
                    holds[0] = condition.getAsBoolean();
                    return holds[0] || System.nanoTime() - deadline > 0;
                });
        return holds[0];
    }
}
