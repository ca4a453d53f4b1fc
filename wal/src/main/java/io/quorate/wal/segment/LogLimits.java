package io.quorate.wal.segment;

import io.quorate.topology.api.Stable;
import java.time.Duration;

/**
 * When a segment ends, and how long what is not synced may stay so.
 *
 * @param segmentBytes of entries in one segment, 4 KiB to 1 GiB; exceeded only by a segment of one entry
 * @param segmentAge between the timestamps of its first and its last entry, at least a millisecond. With these two a segment ends
 *     where its entries say so, which is the same on every replica
 * @param syncWithin after an append with {@link Durability#ASYNC}, at least a millisecond
 */
@Stable
public record LogLimits(long segmentBytes, Duration segmentAge, Duration syncWithin) {
    /** 64 MiB, an hour, 100 ms. */
    public static final LogLimits DEFAULT = new LogLimits(64 << 20, Duration.ofHours(1), Duration.ofMillis(100));

    public LogLimits {
        if (segmentBytes < 4 << 10 || segmentBytes > 1 << 30) {
            throw new IllegalArgumentException("segments of " + segmentBytes + " bytes: 4 KiB to 1 GiB are possible");
        }
        if (segmentAge.toMillis() < 1 || syncWithin.toMillis() < 1) {
            throw new IllegalArgumentException(
                    "segment age " + segmentAge + ", sync within " + syncWithin + ": at least a millisecond each");
        }
    }
}
