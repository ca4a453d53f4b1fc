package io.quorate.failover.backup;

import io.quorate.statemachine.cluster.metadata.ShardInfo.State;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.BackupOps;
import io.quorate.statemachine.cluster.protocol.HandOverOps;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.Route;
import io.quorate.wal.ship.LogHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * The routes of a cluster, and the shards that a backup must hold.
 *
 * @param loading the shards that are being restored, and have no state yet
 * @param groups the shards that must be copied from one cut
 */
record ShardInventory(Map<String, Route> routes, List<Source> shards, List<ShardId> loading, List<RouteGroup> groups) {
    /**
     * A shard in its current role. Its copy is outdated once any of this changes: the half of a split that was copied as a standby may lack
     * keys that the route now sends to it.
     */
    record Source(
            ShardId name, UUID group, boolean standby, LogHistory history, List<String> routes, boolean restoring) {
        private boolean isBeingSplitInto(Source half) {
            return standby
                    && !routes.isEmpty()
                    && half.routes.isEmpty()
                    && history.life() > 0
                    && (half.standby && history.equals(half.history) || history.isContinuedBy(half.history));
        }
    }

    /** @throws AdminException {@code REFUSED} if a run of {@code shards split} does not end within the timeout */
    static ShardInventory read(ClusterCalls calls) {
        List<ShardId> splitting =
                Attempts.settled(calls.deadline(), "the end of a split", () -> splitting(calls), List::isEmpty);
        if (!splitting.isEmpty()) {
            throw new AdminException(
                    AdminError.REFUSED,
                    "the split of " + splitting
                            + " is unfinished; let 'quorate shards split' finish or abort it, and repeat the backup");
        }
        Map<String, Route> routes =
                calls.onMetadata(ShardOps.ROUTES, AdminOperation.EMPTY).routes();
        Set<UUID> restoring = calls.onMetadata(BackupOps.MARKS, AdminOperation.EMPTY).marks().stream()
                .filter(mark -> mark.stage() != BackupOps.Stage.FINISHED)
                .map(BackupOps.Mark::group)
                .collect(Collectors.toSet());
        List<Source> shards = new ArrayList<>();
        List<ShardId> loading = new ArrayList<>();
        List<ShardDescriptor> copied = new ArrayList<>();
        for (ShardRecord record : calls.shards(calls.deadline())) {
            ShardId name = record.descriptor().shard();
            List<String> routed = routes.keySet().stream()
                    .filter(route -> routes.get(route).shards().contains(name))
                    .sorted()
                    .toList();
            // The routes of a split shard change one after the other.
            boolean replaced = record.split() && routed.isEmpty();
            if (record.awaitsState()) {
                loading.add(name);
            } else if (!name.equals(ShardId.METADATA) && record.state() != State.REMOVING && !replaced) {
                ReplicaStatus status = calls.awaitLeaderOrMaster(name, calls.deadline());
                LogHistory history = status.history().map(LogHistory::decode).orElse(LogHistory.NONE);
                copied.add(record.descriptor());
                shards.add(new Source(
                        name,
                        record.descriptor().groupId(),
                        status.isStandby(),
                        history,
                        routed,
                        restoring.contains(record.descriptor().chunkGroupId())));
            }
        }
        return new ShardInventory(routes, shards, loading, RouteGroup.of(routes, copied));
    }

    private static List<ShardId> splitting(ClusterCalls calls) {
        return calls.shards(calls.deadline()).stream()
                .map(record -> record.descriptor().shard())
                .filter(shard -> !shard.equals(ShardId.METADATA))
                .filter(shard -> calls.onMetadata(HandOverOps.PLAN, new LogOps.Of(shard))
                        .plan()
                        .filter(plan -> plan.isSplit() && !plan.isDone())
                        .isPresent())
                .toList();
    }

    List<Source> membersOf(RouteGroup group) {
        return shards.stream()
                .filter(shard -> group.shards().contains(shard.name()))
                .toList();
    }

    /** Returns whether a manual split has stopped the shard's writes, and has not changed its route yet. */
    boolean isBeingSplit(Source shard) {
        // A single successor is that of a switchover, and may have newer writes.
        return shards.stream().filter(shard::isBeingSplitInto).count() > 1;
    }

    /** A restore undoes an unfinished split: the routed shard takes writes again, and its halves do not. */
    boolean restoresAsStandby(Source shard) {
        return shard.standby()
                ? !isBeingSplit(shard)
                : shards.stream().anyMatch(whole -> whole.isBeingSplitInto(shard) && isBeingSplit(whole));
    }
}
