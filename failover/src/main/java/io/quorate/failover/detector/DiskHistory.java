package io.quorate.failover.detector;

import io.quorate.wal.resource.Slowdown;
import io.quorate.wal.resource.Timeout;
import java.util.Arrays;

/** Schedules the probes of the observer's own disk, one at a time, and sums them up. */
final class DiskHistory {
    private static final int WINDOW = 5;

    private final long intervalMillis;
    private final long[] micros = new long[WINDOW];
    private int next;
    private boolean probing;
    private long due;
    private long waitingSince;
    private String error = "";
    private boolean full;

    DiskHistory(HealthSettings settings) {
        intervalMillis = 2 * settings.pollInterval().toMillis();
    }

    /** Returns whether a probe starts now. */
    boolean startProbe(long now) {
        if (probing || now < due) {
            return false;
        }
        probing = true;
        due = now + intervalMillis;
        if (error.isEmpty()) {
            waitingSince = now;
        }
        return true;
    }

    /** @param starved whether the probe's time may be that of waiting for a processor, and so says nothing about the disk */
    void finishProbe(ProbeResult result, boolean starved) {
        probing = false;
        full = result.full();
        error = full ? "" : result.error(); // a full disk refuses writes, but is not broken
        if (result.error().isEmpty() && !(starved && result.micros() > micros[(next + WINDOW - 1) % WINDOW])) {
            micros[next] = result.micros();
            next = (next + 1) % WINDOW;
        }
    }

    /** A failing disk is reported as soon as ever, but a probe in progress may be waiting for a processor. */
    Vitals.Disk summary(long now, Slowdown slowdown) {
        long[] sorted = micros.clone();
        Arrays.sort(sorted);
        long waited = probing || !error.isEmpty() ? now - waitingSince : 0;
        return new Vitals.Disk(
                sorted[WINDOW / 2],
                error.isEmpty() ? Timeout.HEALTH_CHECK.counted(waited, slowdown) : waited,
                error,
                full);
    }
}
