package io.quorate.statemachine.raft.heartbeat;

import io.quorate.wal.resource.Slowdown;
import io.quorate.wal.resource.Timeout;
import java.time.Duration;

/**
 * What another node last said of its {@link Slowdown}. A report holds for one timeout that it has stretched, so a
 * node that falls silent is not excused indefinitely. Thread-safe.
 */
public final class ReportedSlowdown {
    private record Report(Slowdown slowdown, long untilNanos) {}

    private static final Report NONE = new Report(Slowdown.NONE, 0);

    private final long timeoutNanos;
    private volatile Report last = NONE;

    public ReportedSlowdown(Duration timeout) {
        this.timeoutNanos = timeout.toNanos();
    }

    /** Replaces the last report. */
    public void set(Slowdown slowdown, long nowNanos) {
        last = slowdown.isShort()
                ? new Report(slowdown, nowNanos + Timeout.LEADER_SILENCE.of(timeoutNanos, slowdown))
                : NONE;
    }

    public Slowdown at(long nowNanos) {
        Report report = last;
        return nowNanos - report.untilNanos() < 0 ? report.slowdown() : Slowdown.NONE;
    }
}
