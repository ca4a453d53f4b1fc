package io.quorate.tables.consumer;

import io.quorate.tables.wire.OutboxRequests;

/**
 * What a consumer asks of a shard.
 *
 * @param maxAttempts an event is set aside when it has failed this often
 */
public record LeaseTerms(int maxEvents, long leaseMillis, int maxAttempts) {
    /** A hundred attempts take about seven hours. */
    public static final LeaseTerms DEFAULT = new LeaseTerms(OutboxRequests.MAX_EVENTS, 30_000, 100);

    /** A relay on a leader cannot settle its last lease after a crash or a split, so its successor must wait for the end of that. */
    public static final LeaseTerms ON_LEADER = new LeaseTerms(DEFAULT.maxEvents(), 3000, DEFAULT.maxAttempts());

    public LeaseTerms {
        if (leaseMillis < OutboxRequests.MIN_LEASE_MILLIS || leaseMillis > OutboxRequests.MAX_LEASE_MILLIS) {
            throw new IllegalArgumentException("a lease must last from 1 s to 1 h, but is " + leaseMillis + " ms");
        } else if (maxAttempts < 1) {
            throw new IllegalArgumentException("an event needs at least 1 attempt, but would get " + maxAttempts);
        }
    }

    public LeaseTerms withMaxEvents(int events) {
        return new LeaseTerms(events, leaseMillis, maxAttempts);
    }
}
