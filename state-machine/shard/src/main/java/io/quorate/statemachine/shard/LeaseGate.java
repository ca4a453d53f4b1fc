package io.quorate.statemachine.shard;

import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Indeterminate;
import io.quorate.wal.log.AppendOutcome.LeaderDurable;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.ship.ShardGuard;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Fences a replica whose guard needs a lease. The lease is in memory only, so a replica starts without one. Thread-safe. */
public final class LeaseGate {
    private record Lease(ShardGuard guard, long untilNanos) {}

    private final Supplier<ShardGuard> guard;
    private final LongSupplier nanoTime;
    private final String reason;
    private volatile Lease lease = new Lease(ShardGuard.ABSENT, 0);

    /** @param guard returns the guard of the applied state */
    public LeaseGate(ShardId shard, Supplier<ShardGuard> guard, LongSupplier nanoTime) {
        this.guard = guard;
        this.nanoTime = nanoTime;
        this.reason = "shard " + shard + " is fenced: this node has a lease from neither its arbiter nor its standby,"
                + " which may have been promoted; see 'quorate standby arbiter status " + shard + "'";
    }

    /** Ignores a lease for another guard, and one that ends before the present one. */
    public synchronized void extend(ShardGuard granted, long untilNanos) {
        ShardGuard present = guard.get();
        if (granted.equals(present) && (!lease.guard().equals(present) || untilNanos - lease.untilNanos() > 0)) {
            lease = new Lease(present, untilNanos);
        }
    }

    public boolean isFenced() {
        ShardGuard present = guard.get();
        if (!present.needsLease()) {
            return false;
        }
        Lease held = lease;
        return !Objects.equals(held.guard(), present) || held.untilNanos() - nanoTime.getAsLong() <= 0;
    }

    /** Returns the answer to a write or a linearizable read while the replica is fenced. */
    public Optional<Rejected> refusal() {
        return isFenced() ? Optional.of(new Rejected(RejectReason.UNAVAILABLE, reason)) : Optional.empty();
    }

    /** Withholds the acknowledgement of a write whose lease ended after its admission, as in a paused process. */
    public AppendOutcome checked(AppendOutcome outcome) {
        return isFenced() && (outcome instanceof Committed || outcome instanceof LeaderDurable)
                ? new Indeterminate("the write was logged, but " + reason)
                : outcome;
    }
}
