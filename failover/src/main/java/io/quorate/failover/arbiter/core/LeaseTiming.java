package io.quorate.failover.arbiter.core;

import java.util.OptionalLong;

/** The times on which both sides rely. They belong to version 1 of {@link GuardTerms}: other values need another version. */
public final class LeaseTiming {
    /** The time between two renewals, and between two polls of the arbiter. */
    public static final long INTERVAL_NANOS = 1_000_000_000L;

    public static final long LEASE_NANOS = 5 * INTERVAL_NANOS;

    /** The standby's wait outlasts a lease even if its clock runs 10% faster than the primary's. */
    public static final long WAIT_NANOS = LEASE_NANOS + LEASE_NANOS / 10;

    private LeaseTiming() {}

    /** Returns the end of the lease that an answer grants. It counts from the request, because the answer may have been delayed. */
    public static OptionalLong leaseEnd(Vote answer, long askedNanos) {
        return answer.grantsLease() ? OptionalLong.of(askedNanos + LEASE_NANOS) : OptionalLong.empty();
    }
}
