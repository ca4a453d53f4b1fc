package io.quorate.statemachine.cluster.status;

import java.util.Optional;

/**
 * A node's version and load, for the topology page.
 *
 * @param disk absent until it has been measured
 * @param httpOrigin such as {@code https://n1.example.com:8001}, if those who reach the node can also reach its HTTP port
 */
public record NodeUsage(String version, Optional<Disk> disk, Writes writes, Optional<String> httpOrigin) {
    /** The size and free space of the file system, and the size of the data directory on it. */
    public record Disk(long sizeBytes, long freeBytes, long dataBytes) {}

    /**
     * Running totals of what the node's open data shards took from clients. They fall when a replica closes.
     *
     * @param uptimeMillis when they were read
     * @param batchMicros the sum of the times from forming a batch to answering it
     */
    public record Writes(long uptimeMillis, long entries, long batches, long batchMicros) {}
}
