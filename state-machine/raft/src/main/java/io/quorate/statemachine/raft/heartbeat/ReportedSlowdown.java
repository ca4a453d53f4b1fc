package io.quorate.statemachine.raft.heartbeat;

import io.quorate.wal.engine.CpuShortage;
import java.time.Duration;

/**
 * What another node last said of its {@linkplain CpuShortage#slowdown slowdown}. A report holds for one timeout that it has stretched, so a
 * node that falls silent is not excused for ever. Thread-safe.
 */
public final class ReportedSlowdown {
    private record Report(int slowdown, long untilNanos) {}

    private static final Report NONE = new Report(1, 0);

    private final long timeoutNanos;
    private volatile Report last = NONE;

    public ReportedSlowdown(Duration timeout) {
        this.timeoutNanos = timeout.toNanos();
    }

    /** Replaces the last report. A value out of range counts as the nearest one in it. */
    public void set(long slowdown, long nowNanos) {
        int bounded = (int) Math.max(1, Math.min(slowdown, CpuShortage.MAX_SLOWDOWN));
        last = bounded == 1 ? NONE : new Report(bounded, nowNanos + bounded * timeoutNanos);
    }

    public int at(long nowNanos) {
        Report report = last;
        return nowNanos - report.untilNanos() < 0 ? report.slowdown() : 1;
    }
}
