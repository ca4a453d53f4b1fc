package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.wal.log.Ordering;
import io.quorate.wal.ship.LogLife;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** A node's side of a purge. Blocking. */
final class PurgeOperations {
    private PurgeOperations() {}

    static LogOps.Remains eraseState(ManagedShard shard, LogOps.PurgeState request, Duration timeout) {
        VersionOperations.checkLeads(shard);
        try {
            return new LogOps.Remains(shard.purge().eraseCopiesInState(request.discardJournals(), timeout));
        } catch (IllegalStateException e) {
            VersionOperations.checkLeads(shard);
            throw new AdminException(AdminError.FAILED, "purge: " + e.getMessage(), e);
        }
    }

    static AdminOperation.Empty begin(ManagedShard shard) {
        NodeOperations.await("purge", shard.purge().begin());
        return AdminOperation.EMPTY;
    }

    /** @throws AdminException if the node keeps a copy; it names each */
    static AdminOperation.Empty finish(ShardHost host, ManagedShard shard) {
        List<String> copies =
                new ArrayList<>(NodeOperations.await("purge", shard.purge().finish()));
        copies.addAll(host.space().strayCopies(shard));
        List<UUID> timelines = timelines(shard);
        host.all().stream()
                .filter(other -> other.ordering() == Ordering.TOTAL
                        && other.shipping().standing().standby())
                .filter(other -> !timelines(other).isEmpty()
                        && timelines.contains(timelines(other).getLast()))
                .map(other -> other.descriptor().shard())
                .forEach(other ->
                        copies.add("shard " + other + " on this node is a standby or a predecessor of this one;"
                                + " run 'quorate shards remove " + other + "', and purge again"));
        if (!copies.isEmpty()) {
            throw new AdminException(AdminError.FAILED, String.join(". Also, ", copies));
        }
        return AdminOperation.EMPTY;
    }

    private static List<UUID> timelines(ManagedShard shard) {
        return shard.shipping().standing().history().lives().stream()
                .map(LogLife::group)
                .toList();
    }
}
