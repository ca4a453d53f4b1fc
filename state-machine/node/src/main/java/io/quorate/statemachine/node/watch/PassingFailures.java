package io.quorate.statemachine.node.watch;

import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/** Decides when a duty's failure that usually passes, such as that of a new leader, is worth a warning. Pure, and used by one thread at a time. */
public final class PassingFailures {
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(30);

    private OptionalLong sinceNanos = OptionalLong.empty();

    public void succeeded() {
        sinceNanos = OptionalLong.empty();
    }

    /** Notes a failure. Returns true once in every 30 s of failures in a row. */
    public boolean failed(long nowNanos) {
        boolean lasts = nowNanos - sinceNanos.orElse(nowNanos) >= QUIET_NANOS;
        if (lasts || sinceNanos.isEmpty()) {
            sinceNanos = OptionalLong.of(nowNanos);
        }
        return lasts;
    }
}
