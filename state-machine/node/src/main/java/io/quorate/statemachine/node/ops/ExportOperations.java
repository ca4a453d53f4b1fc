package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.access.Caller;
import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.BackupOps;
import io.quorate.statemachine.cluster.protocol.ExportOps;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.route.MessageSender;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.wal.log.Bytes;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Serves {@link ExportOps}. Its callers are mere readers, so it logs no command of theirs, runs no handler for them, and bounds their holds.
 * Blocking; thread-safe.
 */
final class ExportOperations {
    private final ExportSnapshots snapshots;

    /** A budget ends with its replica. */
    private final Map<ManagedShard, HoldBudget> budgets = Collections.synchronizedMap(new WeakHashMap<>());

    ExportOperations(Supplier<ShardHost> host) {
        this.snapshots = new ExportSnapshots(host);
    }

    BackupOps.Held hold(ManagedShard shard, ExportOps.Hold request, Duration timeout) {
        VersionOperations.checkLeads(shard);
        MessageSender.UndeliveredQueue queue = queueOf(shard, timeout);
        HoldBudget budget = budgets.computeIfAbsent(shard, _ -> new HoldBudget());
        // The log shows the id of a backup's hold, which a reader must not be able to release.
        UUID id = UUID.nameUUIDFromBytes(("export " + request.id()).getBytes(StandardCharsets.UTF_8));
        if (request.millis() == 0) {
            budget.take(id).ifPresent(hold -> {
                if (log(shard, queue.holdCommand(id, 0), timeout).failure().isEmpty()) {
                    budget.refund(hold, nowMillis());
                }
            });
        } else if (queue.isInUse()) {
            long millis = budget.grant(id, request.millis(), nowMillis());
            return millis == 0
                    ? new BackupOps.Held(true, Optional.of("exports have held its messages too often"))
                    : log(shard, queue.holdCommand(id, millis), timeout);
        }
        return new BackupOps.Held(true, Optional.empty());
    }

    private static BackupOps.Held log(ManagedShard shard, Bytes command, Duration timeout) {
        return CutOperations.hold(
                shard, new BackupOps.MessageHold(shard.descriptor().shard(), command, 0), timeout);
    }

    private static long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    LogOps.Snapshot begin(ManagedShard shard, Caller caller, Duration timeout) {
        MessageSender.UndeliveredQueue queue = queueOf(shard, timeout);
        Application application = shard.hostedApplication().instance();
        SnapshotOperations.awaitCommitted(shard, timeout);
        return new LogOps.Snapshot(snapshots.begin(shard, caller, (query, rows) -> {
            if (!queue.isExportQuery(query)) {
                throw new AdminException(AdminError.INVALID, "a snapshot answers only the queries of an export");
            }
            return application.query(query, rows);
        }));
    }

    Bytes query(ExportOps.Query request, Caller caller) {
        try {
            return snapshots.query(new ExportOps.Lease(request.shard(), request.id()), caller, request.query());
        } catch (IllegalArgumentException e) {
            throw new AdminException(
                    AdminError.REFUSED, "shard " + request.shard() + " has rejected the query: " + e.getMessage(), e);
        }
    }

    AdminOperation.Empty renew(ExportOps.Lease lease, Caller caller) {
        snapshots.renew(lease, caller);
        return AdminOperation.EMPTY;
    }

    AdminOperation.Empty end(ExportOps.Lease lease, Caller caller) {
        snapshots.end(lease, caller);
        return AdminOperation.EMPTY;
    }

    private static MessageSender.UndeliveredQueue queueOf(ManagedShard shard, Duration timeout) {
        return PendingOperations.queueOf(shard, timeout)
                .orElseThrow(() -> new AdminException(
                        AdminError.INVALID,
                        "shard " + shard.descriptor().shard() + " has no tables: its application '"
                                + shard.descriptor().application() + "' is no TableApplication"));
    }
}
