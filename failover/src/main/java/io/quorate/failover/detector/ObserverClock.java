package io.quorate.failover.detector;

/** The time for which the observer has been running. A gap between two readings is a pause or a clock jump, and does not count. */
final class ObserverClock {
    private static final int LONGEST_STEP_TICKS = 4;

    private final HealthSettings settings;
    private long lastReading;
    private long now;
    private long lastGap;

    ObserverClock(HealthSettings settings, long readingMillis) {
        this.settings = settings;
        this.lastReading = readingMillis;
    }

    /** Takes a reading of the real clock, and returns the observer's time. */
    long advance(long readingMillis) {
        long step = readingMillis - lastReading;
        lastReading = readingMillis;
        if (step < 0 || step > LONGEST_STEP_TICKS * settings.tickMillis()) {
            now += settings.tickMillis(); // so that an observer that is always late still polls
            lastGap = now;
        } else {
            now += step;
        }
        return now;
    }

    boolean isTrusted() {
        return now - lastGap >= settings.settleMillis();
    }
}
