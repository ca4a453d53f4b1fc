package io.quorate.statemachine.store.health;

import java.util.Optional;

/**
 * The free space of a node's disk, and the rule for what fits there. Pure.
 *
 * @param reserveBytes the node refuses writes below this, and takes them again above twice as much
 */
public record DiskSpace(long freeBytes, long reserveBytes) {
    /** Larger than any disk, and small enough that no sum overflows. */
    private static final long MAX_RESERVE_BYTES = 1L << 60;

    private static final long MEBIBYTE = 1 << 20;

    /** How much a disk must have beside the bytes that arrive. */
    public enum Need {
        /**
         * Files of a known size must leave the reserve. Small ones may take half of what is left of it, so that a lagging replica on a full
         * disk can still get the checkpoint that follows deletions.
         */
        COPY,
        /** What arrives through a log reaches the store only later, and must leave twice the reserve. */
        LOG,
        /** A replica that need not be on this disk must fit twice, for its compactions and a second checkpoint, and leave twice the reserve. */
        GROWTH
    }

    public DiskSpace {
        reserveBytes = Math.min(reserveBytes, MAX_RESERVE_BYTES);
    }

    /** Returns the disk with these {@link #spareBytes} and {@link #receivableBytes}, which are all that a node reports. */
    public static DiskSpace ofReported(long spareBytes, long receivableBytes) {
        if (spareBytes < -2 * receivableBytes) {
            return new DiskSpace(2 * receivableBytes, receivableBytes - spareBytes / 2);
        }
        long reserveBytes = Math.min(receivableBytes - spareBytes, 2 * receivableBytes);
        return new DiskSpace(spareBytes + 2 * reserveBytes, reserveBytes);
    }

    /** Returns the free space beyond twice the reserve, which is negative on a disk that is full or nearly so. */
    public long spareBytes() {
        return freeBytes - 2 * reserveBytes;
    }

    /** Returns the size of the largest {@link Need#COPY} that fits. */
    public long receivableBytes() {
        return Math.max(freeBytes - reserveBytes, Math.min(freeBytes, reserveBytes) / 2);
    }

    /** Returns the least free space with which so many bytes fit. */
    public long neededBytes(Need need, long bytes) {
        return switch (need) {
            case COPY -> bytes + (2 * bytes <= reserveBytes ? bytes : reserveBytes);
            case LOG -> bytes + 2 * reserveBytes;
            case GROWTH -> 2 * bytes + 2 * reserveBytes;
        };
    }

    public boolean fits(Need need, long bytes) {
        return neededBytes(need, bytes) <= freeBytes;
    }

    /**
     * Returns why so many bytes do not fit. The caller adds the way on.
     *
     * @param owner the node, or its directory
     * @param purpose what the bytes are, such as "a copy of shard orders"
     */
    public Optional<String> objection(String owner, Need need, long bytes, String purpose) {
        if (fits(need, bytes)) {
            return Optional.empty();
        }
        return Optional.of("the disk of " + owner + " has no room for " + purpose + ": it needs "
                + (neededBytes(need, bytes) + MEBIBYTE - 1) / MEBIBYTE + " MiB with the reserve, and has "
                + freeBytes / MEBIBYTE + " MiB free");
    }
}
