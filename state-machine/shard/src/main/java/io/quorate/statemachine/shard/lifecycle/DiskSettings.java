package io.quorate.statemachine.shard.lifecycle;

import java.time.Duration;

/**
 * When a host writes checkpoints, and how much of its disk it leaves free.
 *
 * @param checkpointInterval a changed shard is checkpointed at least this often; among hundreds of shards, small changes wait longer
 * @param checkpointBytes a shard is also checkpointed after this many bytes of entries, which bounds its log and the time of a restart
 * @param reserveBytes appends are refused when less is free
 */
public record DiskSettings(Duration checkpointInterval, long checkpointBytes, long reserveBytes) {
    public static final DiskSettings DEFAULT = new DiskSettings(Duration.ofSeconds(60), 512L << 20, 64L << 20);

    public DiskSettings {
        if (checkpointInterval.compareTo(Duration.ofMillis(100)) < 0) {
            throw new IllegalArgumentException("checkpoint interval " + checkpointInterval + " is below 100 ms");
        }
        if (checkpointBytes < 1 << 20) {
            throw new IllegalArgumentException("checkpoint log size " + checkpointBytes + " is below 1 MiB");
        }
        if (reserveBytes < 0) {
            throw new IllegalArgumentException("disk reserve " + reserveBytes + " is negative");
        }
    }

    public DiskSettings withCheckpoints(Duration interval, long bytes) {
        return new DiskSettings(interval, bytes, reserveBytes);
    }

    public DiskSettings withReserve(long bytes) {
        return new DiskSettings(checkpointInterval, checkpointBytes, bytes);
    }
}
