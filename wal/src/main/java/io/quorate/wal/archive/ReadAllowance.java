package io.quorate.wal.archive;

/** Lets one of a node's archives be read back at a time, at the rate at which backups are. Thread-safe. */
public final class ReadAllowance {
    static final long BYTES_PER_SECOND = 16 << 20;

    /** A reader whose storage hangs holds up the others for no longer than this. */
    private static final long LEASE_MILLIS = 30_000;

    private long sinceMillis;
    private long busyMillis;

    synchronized boolean tryAcquire(long nowMillis) {
        if (nowMillis >= sinceMillis && nowMillis < sinceMillis + busyMillis) {
            return false;
        }
        sinceMillis = nowMillis;
        busyMillis = LEASE_MILLIS;
        return true;
    }

    synchronized void release(long readBytes) {
        busyMillis = readBytes * 1000 / BYTES_PER_SECOND;
    }
}
