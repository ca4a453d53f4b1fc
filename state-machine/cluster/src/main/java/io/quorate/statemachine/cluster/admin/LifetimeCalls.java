package io.quorate.statemachine.cluster.admin;

import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import io.quorate.wal.apply.IdempotencyLifetime;
import java.time.Duration;

/** Reads and sets the lifetime of a shard's idempotency keys through its leader, which may still run release 0.9. Blocking. */
public record LifetimeCalls(ClusterCalls calls, ShardId shard) {

    public Duration get() {
        try {
            return Duration.ofMillis(
                    calls.onLeader(LogOps.LIFETIME, new LogOps.Of(shard)).lifetimeMillis());
        } catch (AdminException e) {
            if (e.kind() != AdminError.UNKNOWN_OPERATION) {
                throw e;
            }
            return IdempotencyLifetime.DEFAULT;
        }
    }

    /** Returns the lifetime in force. */
    public Duration set(IdempotencyLifetime lifetime) {
        LogOps.Lifetime request = new LogOps.Lifetime(shard, lifetime.value().toMillis());
        try {
            return Duration.ofMillis(
                    calls.onLeader(LogOps.SET_LIFETIME, request).lifetimeMillis());
        } catch (AdminException e) {
            if (e.kind() != AdminError.UNKNOWN_OPERATION) {
                throw e;
            }
            throw new AdminException(
                    AdminError.REFUSED,
                    "the leader of shard " + shard
                            + " runs a release without feature level 14; upgrade all nodes, and run"
                            + " 'quorate shards upgrade' for meta and for " + shard,
                    e);
        }
    }
}
