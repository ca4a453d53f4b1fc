package io.quorate.failover.operations;

/** A rebalance of all shards. The failover policy says which nodes take part. */
public record RebalanceOptions() {
    /** The {@code kind} of its operations. */
    public static final String KIND = "rebalance";
}
