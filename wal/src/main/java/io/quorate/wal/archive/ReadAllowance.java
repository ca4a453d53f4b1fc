package io.quorate.wal.archive;

import io.quorate.wal.resource.BackgroundRead;

/** Lets one of a node's archives be read back at a time, at the rate at which backups are. Thread-safe. */
public final class ReadAllowance {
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
        busyMillis = BackgroundRead.ARCHIVE.timeFor(readBytes).toMillis();
    }
}
