package io.quorate.failover.backup;

import io.quorate.topology.api.Stable;
import java.time.Duration;

/**
 * Where and how often a cluster backs itself up.
 *
 * @param place an absolute directory that the nodes share, or {@code s3://bucket/prefix}; the nodes' {@link BackupSettings} must allow it
 * @param every the time between the starts of two backups, from 1 s to 366 days
 * @param keep how many scheduled backups stay, from 1 to 10,000; others stay while they are in use, or no later one has all their writes
 */
@Stable
public record BackupSchedule(String place, Duration every, int keep) {
    /** The period of the command and of HTTP, unless the caller names one. */
    public static final Duration DEFAULT_EVERY = Duration.ofHours(1);

    /** The same for {@code keep}. */
    public static final int DEFAULT_KEEP = 24;

    static final int MAX_KEEP = 10_000;

    public BackupSchedule {
        if (place.isBlank()) {
            throw new IllegalArgumentException("the place of a backup schedule is empty");
        }
        if (every.compareTo(Duration.ofSeconds(1)) < 0 || every.compareTo(Duration.ofDays(366)) > 0) {
            throw new IllegalArgumentException("the time between backups must be from 1 s to 366 days, not " + every);
        }
        if (keep < 1 || keep > MAX_KEEP) {
            throw new IllegalArgumentException("a schedule keeps from 1 to " + MAX_KEEP + " backups, not " + keep);
        }
    }
}
