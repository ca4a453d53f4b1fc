package io.quorate.failover.backup;

import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * Sets, shows and removes a cluster's backup schedule, of which there is at most one. Methods block, can be repeated, and fail with an
 * {@link AdminException}. Its error is {@code UNSUPPORTED} if a node that is asked runs no {@link BackupScheduler}.
 */
public final class BackupScheduleAdmin {
    private final ClusterCalls calls;

    private BackupScheduleAdmin(ClusterCalls calls) {
        this.calls = calls;
    }

    /** Returns an instance that uses the connections and the timeout of a {@link ClusterAdmin}, for as long as that is open. */
    public static BackupScheduleAdmin of(ClusterAdmin admin) {
        return new BackupScheduleAdmin(NodeModules.calls(admin));
    }

    /**
     * Replaces the schedule. The first backup to a new place begins at once. All voters of the metadata shard must be up.
     *
     * @throws AdminException {@code REFUSED} unless each of them allows the place, and sees the same storage there with the same key;
     *     {@code FEATURE_LEVEL} until the cluster is upgraded from release 0.3
     */
    public ScheduleStatus set(BackupSchedule schedule) {
        ScheduleOps.Marker marker = new ScheduleOps.Marker(UUID.randomUUID(), schedule.place());
        onMetadata(ScheduleOps.MARK, marker);
        for (Peer peer : calls.awaitLeader(ShardId.METADATA, calls.deadline()).peers()) {
            if (peer.role() == Role.VOTER) {
                String node = "node " + peer.id().node();
                supported(
                        node,
                        () -> calls.eventually(
                                calls.deadline(),
                                node + ", a voter of meta",
                                () -> calls.call(peer, ScheduleOps.CHECK, marker)));
            }
        }
        return onMetadata(
                        ScheduleOps.SET,
                        new ScheduleOps.Wanted(marker, schedule.every().toMillis(), schedule.keep()))
                .status()
                .orElseThrow();
    }

    /** Returns nothing if the cluster has no schedule. */
    public Optional<ScheduleStatus> status() {
        return onMetadata(ScheduleOps.GET, AdminOperation.EMPTY).status();
    }

    /** Removes the schedule, if there is one, and cancels its running backup. Its finished backups stay. */
    public void remove() {
        onMetadata(ScheduleOps.REMOVE, AdminOperation.EMPTY);
    }

    private <Q, R> R onMetadata(AdminOperation<Q, R> operation, Q request) {
        return supported("the metadata leader", () -> calls.onMetadata(operation, request));
    }

    private static <R> R supported(String node, Supplier<R> call) {
        try {
            return call.get();
        } catch (AdminException e) {
            if (!e.error().equals("UNKNOWN_OPERATION")) {
                throw e;
            }
            throw new AdminException(
                    "UNSUPPORTED",
                    node
                            + " cannot run a backup schedule; upgrade all nodes from release 0.3, and start a BackupScheduler on embedded ones",
                    e);
        }
    }
}
