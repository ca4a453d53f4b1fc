package io.quorate.failover.backup;

import io.quorate.statemachine.cluster.protocol.BackupOps;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.tables.messages.MessageLedger;
import io.quorate.tables.wire.Messages;
import io.quorate.topology.ShardId;
import java.util.UUID;

/** The calls to a shard's leader that a {@link RouteCut} consists of. Blocking; thread-safe. */
interface CutCalls {
    /** A fixed state on a node. */
    record Lease(ShardId shard, String address, LogOps.Snapshot id) {}

    /** @param millis 0 releases the hold */
    BackupOps.Held hold(ShardId shard, String address, UUID id, long millis, long timeoutMillis);

    /** Fixes a state, and answers with its {@link MessageLedger}. */
    BackupOps.Fixed fix(ShardId shard, String address, long timeoutMillis);

    void renew(Lease lease);

    void end(Lease lease);

    /** Those of an operator, who may download the whole states. */
    record OfBackup(ClusterCalls calls) implements CutCalls {
        @Override
        public BackupOps.Held hold(ShardId shard, String address, UUID id, long millis, long timeoutMillis) {
            Messages.Request command = millis == 0 ? new Messages.Release(id) : new Messages.Hold(id, millis);
            return calls.call(
                    address,
                    BackupOps.HOLD,
                    new BackupOps.MessageHold(shard, command.encode(), timeoutMillis),
                    ClusterCalls.STEP.plusMillis(timeoutMillis));
        }

        @Override
        public BackupOps.Fixed fix(ShardId shard, String address, long timeoutMillis) {
            BackupOps.Fix request = new BackupOps.Fix(
                    shard, calls.localPort(address).isPresent(), MessageLedger.query(), timeoutMillis);
            return calls.call(address, BackupOps.FIX, request, ClusterCalls.STEP.plusMillis(2 * timeoutMillis));
        }

        @Override
        public void renew(Lease lease) {
            calls.call(lease.address(), BackupOps.RENEW, lease.id());
        }

        @Override
        public void end(Lease lease) {
            calls.call(lease.address(), LogOps.END_SNAPSHOT, lease.id());
        }
    }
}
