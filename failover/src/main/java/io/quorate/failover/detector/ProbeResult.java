package io.quorate.failover.detector;

/**
 * The result of one write and fsync in the data directory.
 *
 * @param error empty if they succeeded
 * @param full whether the disk lacks its reserve
 */
public record ProbeResult(long micros, String error, boolean full) {}
