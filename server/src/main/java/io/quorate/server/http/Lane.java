package io.quorate.server.http;

/** A class of requests with limits of its own, so that no class starves another. */
public enum Lane {
    /** Probes and static files. Their handlers do not block, so they have no limit. */
    UNLIMITED(0, 0, 0, 0),
    /** A page of metrics is large, and stays in memory until its client has it. */
    METRICS(4, 28, 0, 0),
    /** {@link WalEndpoint} applies the limits itself, after it has checked the signature. */
    SHIPPING(0, 0, 0, 0),
    STATUS(32, 256, 100, 0),
    /** These requests are written to the audit log. */
    ADMIN(8, 64, 20, 64 << 10),
    /** Limits writers on {@link #ADMIN} routes, so that requests that wait for a shard do not lock out the operator who repairs it. */
    CONFIRMATIONS(32, 256, 20, 0),
    /** Reads and writes of a shard's data. They hold no thread. */
    KEYS(4096, 0, 100_000, 2 << 20),
    /** Responses that stay open. They hold no thread, and {@link StreamPlaces} admits them. One caller can have 4,096. */
    STREAMS(5120, 0, 1000, 16 << 10);

    /** 0 for no limit. */
    final int maxRunning;

    final int maxWaiting;
    /** For each caller; 0 for no limit. */
    final int maxPerSecond;

    final int maxBodyBytes;

    Lane(int maxRunning, int maxWaiting, int maxPerSecond, int maxBodyBytes) {
        this.maxRunning = maxRunning;
        this.maxWaiting = maxWaiting;
        this.maxPerSecond = maxPerSecond;
        this.maxBodyBytes = maxBodyBytes;
    }

    /** Returns whether the node acts in the cluster on the caller's behalf. Such requests get the checks of {@link RequestGuard}. */
    boolean reachesCluster() {
        return this == STATUS || this == ADMIN || carriesData();
    }

    boolean carriesData() {
        return this == KEYS || this == STREAMS;
    }
}
