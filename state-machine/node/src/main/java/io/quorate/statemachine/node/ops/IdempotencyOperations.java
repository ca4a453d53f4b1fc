package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.ShardId;
import io.quorate.wal.apply.IdempotencyLifetime;
import io.quorate.wal.log.AppendOutcome;
import java.time.Duration;

/** Reads and changes the lifetime of a shard's idempotency keys, on its leader. Blocking. */
final class IdempotencyOperations {
    /** These delete about a million keys, whose tombstones fit into the reserve of a full disk. */
    private static final int MAX_ENTRIES = 64;

    private IdempotencyOperations() {}

    static LogOps.Lifetime lifetime(ManagedShard shard, Duration timeout) {
        VersionOperations.confirmLeads(shard, timeout);
        return new LogOps.Lifetime(
                shard.descriptor().shard(), shard.idempotencyLifetime().toMillis());
    }

    static LogOps.Lifetime setLifetime(ManagedShard shard, LogOps.Lifetime request, Duration timeout) {
        IdempotencyLifetime lifetime;
        try {
            lifetime = new IdempotencyLifetime(Duration.ofMillis(request.lifetimeMillis()));
        } catch (IllegalArgumentException e) {
            throw new AdminException(AdminError.INVALID, e.getMessage(), e);
        }
        if (request.shard().equals(ShardId.METADATA)) {
            throw new AdminException(
                    AdminError.REFUSED, "shard meta is the cluster's own, and has no idempotency keys");
        }
        VersionOperations.confirmLeads(shard, timeout);
        if (shard.shipping().standing().standby()) {
            throw new AdminException(
                    AdminError.REFUSED,
                    "shard " + request.shard() + " is a standby; set the lifetime on its primary, which ships it");
        }
        long deadline = System.nanoTime() + timeout.toNanos() / 2;
        AppendOutcome outcome = shard.setIdempotencyLifetime(lifetime, timeout).join();
        VersionOperations.committed(outcome, "the lifetime of idempotency keys was set");
        // The lifetime is set by now. What the repeats do not delete is left to later commands.
        for (int entries = 1;
                entries < MAX_ENTRIES && hasMoreExpired(outcome) && deadline - System.nanoTime() > 0;
                entries++) {
            outcome =
                    shard.setIdempotencyLifetime(lifetime, timeout.dividedBy(4)).join();
        }
        return request;
    }

    private static boolean hasMoreExpired(AppendOutcome outcome) {
        return outcome instanceof AppendOutcome.Committed done
                && done.result().equals(IdempotencyLifetime.MORE_EXPIRED);
    }
}
