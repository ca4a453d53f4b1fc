package io.quorate.failover.backup;

import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.BackupOps;
import io.quorate.statemachine.cluster.protocol.ExportOps;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.protocol.ShardRequest;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.tables.messages.MessageLedger;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.util.Optional;
import java.util.UUID;

/**
 * The calls of a cut that a reader may make. The states stay on their nodes, and answer queries.
 *
 * @param alone true for the cut of one shard, which needs no hold
 */
record ExportCalls(ClusterCalls calls, boolean alone) implements CutCalls {
    @Override
    public BackupOps.Held hold(ShardId shard, String address, UUID id, long millis, long timeoutMillis) {
        return alone
                ? new BackupOps.Held(true, Optional.empty())
                : call(address, ExportOps.HOLD, new ExportOps.Hold(shard, id, millis, timeoutMillis), timeoutMillis);
    }

    @Override
    public BackupOps.Fixed fix(ShardId shard, String address, long timeoutMillis) {
        LogOps.Snapshot id = call(address, ExportOps.BEGIN, new ExportOps.Begin(shard, timeoutMillis), timeoutMillis);
        Lease lease = new Lease(shard, address, id);
        try {
            return new BackupOps.Fixed(Optional.of(id), Optional.of(fetch(lease, MessageLedger.query())));
        } catch (AdminException e) {
            try {
                end(lease);
            } catch (AdminException endsByItself) {
                e.addSuppressed(endsByItself);
            }
            throw e;
        }
    }

    private <Q extends ShardRequest, R> R call(
            String address, AdminOperation<Q, R> operation, Q request, long timeoutMillis) {
        try {
            return calls.call(address, operation, request, ClusterCalls.STEP.plusMillis(timeoutMillis));
        } catch (AdminException e) {
            if (e.kind() != AdminError.UNKNOWN_OPERATION) {
                throw e;
            }
            throw new AdminException(
                    AdminError.UNSUPPORTED,
                    "the leader of shard " + request.shard() + ", at " + address
                            + ", runs a release before 0.10 and gives no snapshot. Upgrade that node first;"
                            + " the 'quorate' command of its release exports without a snapshot",
                    e);
        }
    }

    /** Asks a fixed state. Only one node has it, so a failure ends the export. */
    Bytes query(Lease lease, Bytes query) {
        try {
            return Attempts.unlessAbsent("the snapshot of shard " + lease.shard(), () -> fetch(lease, query));
        } catch (AdminException e) {
            if (!Attempts.mayPass(e) && e.kind() != AdminError.FAILED) {
                throw e;
            }
            throw new AdminException(
                    AdminError.FAILED,
                    "the snapshot of shard " + lease.shard() + " is lost, so repeat the export: " + e.getMessage(),
                    e);
        }
    }

    private Bytes fetch(Lease lease, Bytes query) {
        return calls.fetch(
                lease.address(),
                ExportOps.QUERY,
                new ExportOps.Query(lease.shard(), lease.id().id(), query));
    }

    @Override
    public void renew(Lease lease) {
        calls.call(
                lease.address(),
                ExportOps.RENEW,
                new ExportOps.Lease(lease.shard(), lease.id().id()));
    }

    @Override
    public void end(Lease lease) {
        calls.call(
                lease.address(),
                ExportOps.END,
                new ExportOps.Lease(lease.shard(), lease.id().id()));
    }
}
