package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.ShardId;
import io.quorate.wal.apply.IdempotencyLifetime;
import java.time.Duration;

/** Reads and changes the lifetime of a shard's idempotency keys, on its leader. Blocking. */
final class IdempotencyOperations {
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
        VersionOperations.committed(
                shard.setIdempotencyLifetime(lifetime, timeout).join(), "the lifetime of idempotency keys was set");
        return request;
    }
}
