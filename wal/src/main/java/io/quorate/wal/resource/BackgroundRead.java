package io.quorate.wal.resource;

import java.time.Duration;

/**
 * The rates at which a node reads its data in the background. A reader keeps to its rate with a {@link RateLimiter}. Checks that repeat slow
 * down while the node's CPU is busy, but no rate is ever 0, so every pass ends. What an operator asks for has the operator's rate, or none.
 * Pure.
 */
public enum BackgroundRead {
    /** The comparison of replicas' states. It merges and hashes every row, so a byte costs the most CPU time here. */
    COMPARISON(4 << 20, 512 << 10),
    /** The repeated check of a replica's log and checkpoint. */
    SCRUB(8 << 20, 2 << 20),
    /** The single check of the checkpoints that a start has left unread. Transfers and the release of old checkpoints wait for it. */
    CHECK_AFTER_START(64 << 20),
    /** The first reading of a scheduled backup. It must keep up with the schedule. */
    NEW_BACKUP(16 << 20),
    /** The repeated reading of scheduled backups. */
    OLD_BACKUP(16 << 20, 4 << 20),
    /** The reading of archives. It must keep up with the writes. */
    ARCHIVE(16 << 20),
    /** The average of the repeated passes over one archive. Each pass reads at the rate above, and a rest follows it. */
    ARCHIVE_ON_AVERAGE(64 << 10),
    /** The repeated check of the chunks of striped files. */
    STRIPE_SCRUB(10 << 20),
    /** The rebuilding of lost chunks, counted in the bytes that it writes. */
    STRIPE_REBUILD(20 << 20),
    /** The copying of old log segments into striped files. */
    LOG_TIERING(20 << 20);

    /** A small file or object costs a seek or a request, so a reader counts it as this many bytes. */
    public static final int MIN_REQUEST_BYTES = 64 << 10;

    private final long idleBytesPerSecond;
    private final long busyBytesPerSecond;

    BackgroundRead(long bytesPerSecond) {
        this(bytesPerSecond, bytesPerSecond);
    }

    BackgroundRead(long idleBytesPerSecond, long busyBytesPerSecond) {
        this.idleBytesPerSecond = idleBytesPerSecond;
        this.busyBytesPerSecond = busyBytesPerSecond;
    }

    /** Returns the rate on a node whose CPU is not busy. */
    public long bytesPerSecond() {
        return idleBytesPerSecond;
    }

    public long bytesPerSecond(boolean busy) {
        return busy ? busyBytesPerSecond : idleBytesPerSecond;
    }

    /** Returns how long reading these bytes takes on a node whose CPU is not busy. */
    public Duration timeFor(long bytes) {
        return Duration.ofNanos(RateLimiter.nanosFor(bytes, idleBytesPerSecond));
    }
}
