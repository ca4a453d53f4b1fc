package io.quorate.wal.engine;

import java.util.concurrent.TimeUnit;

/**
 * The rates at which a node reads its data to check it. Checks that repeat slow down while the node is {@linkplain CpuShortage#isBusy busy},
 * but no rate is ever 0, so every pass ends. What an operator asks for has no rate. Pure.
 */
public enum BackgroundRead {
    /** The comparison of replicas' states. It merges and hashes every row, so a byte costs the most CPU time here. */
    COMPARISON(4 << 20, 512 << 10),
    /** The repeated check of a replica's log and checkpoint. */
    SCRUB(8 << 20, 2 << 20),
    /** The single check of the checkpoints that a start has left unread. Transfers and the release of old checkpoints wait for it. */
    CHECK_AFTER_START(64 << 20, 64 << 20),
    /** The first reading of a scheduled backup. It must keep up with the schedule. */
    NEW_BACKUP(16 << 20, 16 << 20),
    /** The repeated reading of scheduled backups. */
    OLD_BACKUP(16 << 20, 4 << 20),
    /** The reading of archives. It must keep up with the writes, and its repeated passes are rare. */
    ARCHIVE(16 << 20, 16 << 20);

    private final long idleBytesPerSecond;
    private final long busyBytesPerSecond;

    BackgroundRead(long idleBytesPerSecond, long busyBytesPerSecond) {
        this.idleBytesPerSecond = idleBytesPerSecond;
        this.busyBytesPerSecond = busyBytesPerSecond;
    }

    public long bytesPerSecond(boolean busy) {
        return busy ? busyBytesPerSecond : idleBytesPerSecond;
    }

    /** Returns how long the reader must pause after it has read these bytes. */
    public long pauseNanos(long bytes, boolean busy) {
        return (long) ((double) bytes * TimeUnit.SECONDS.toNanos(1) / bytesPerSecond(busy));
    }

    public long pauseMillis(long bytes, boolean busy) {
        return TimeUnit.NANOSECONDS.toMillis(pauseNanos(bytes, busy));
    }
}
