package io.quorate.failover.backup;

import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.topology.api.Stable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * Sets, shows and removes a cluster's backup schedule, of which there is at most one. Methods block, can be repeated, and fail with an
 * {@link AdminException}. Its error is {@code UNSUPPORTED} if a node that is asked runs no {@link BackupScheduler}.
 */
@Stable
public final class BackupScheduleAdmin {
    private final ClusterAdmin admin;
    private final ClusterCalls calls;

    private BackupScheduleAdmin(ClusterAdmin admin) {
        this.admin = admin;
        this.calls = NodeModules.calls(admin);
    }

    /** Returns an instance that uses the connections and the timeout of a {@link ClusterAdmin}, for as long as that is open. */
    public static BackupScheduleAdmin of(ClusterAdmin admin) {
        return new BackupScheduleAdmin(admin);
    }

    /**
     * A schedule that is not set yet.
     *
     * @param expiring the numbers of the backups in its place that it would delete at once
     */
    public record Plan(BackupSchedule schedule, List<Integer> expiring) {
        public Plan {
            expiring = List.copyOf(expiring);
        }
    }

    /**
     * Completes a schedule, and changes nothing. A value that is left out is that of the present schedule, or else the default. Without {@code
     * keep}, the plan deletes no backup that the present schedule would keep.
     *
     * @throws IllegalArgumentException if a value is out of range
     */
    public Plan plan(String place, Optional<Duration> every, Optional<Integer> keep) {
        ScheduleOps.Current current = current();
        Optional<BackupSchedule> present = current.schedule()
                .map(StoredSchedule::wanted)
                .or(current::lapsed)
                .map(ScheduleOps.Wanted::schedule);
        boolean isSamePlace = current.schedule()
                .filter(stored -> stored.place().equals(place))
                .isPresent();
        // The present place may be unusable, and is listed only if the change can delete something there.
        boolean keepsAll = isSamePlace
                && keep.filter(count -> count < present.orElseThrow().keep()).isEmpty();
        List<BackupCondition> existing = keepsAll ? List.of() : new ClusterPlaces(admin).inspect(place);
        return plan(
                place,
                every,
                keep,
                present,
                existing.stream()
                        .filter(found -> found.backup().scheduled()
                                && admin.cluster()
                                        .equals(Optional.of(found.backup().cluster())))
                        .toList());
    }

    /** @param existing the cluster's scheduled backups in the place, the oldest first */
    static Plan plan(
            String place,
            Optional<Duration> every,
            Optional<Integer> keep,
            Optional<BackupSchedule> present,
            List<BackupCondition> existing) {
        int inherited = present.map(BackupSchedule::keep).orElse(BackupSchedule.DEFAULT_KEEP);
        BackupSchedule schedule = new BackupSchedule(
                place,
                every.or(() -> present.map(BackupSchedule::every)).orElse(BackupSchedule.DEFAULT_EVERY),
                keep.orElse(Math.max(inherited, Math.min(existing.size(), BackupSchedule.MAX_KEEP))));
        List<Integer> expiring = new ArrayList<>();
        int newer = 0;
        for (int i = existing.size() - 1; i >= 0; i--) {
            BackupCondition found = existing.get(i);
            if (newer >= schedule.keep() && found.lastCopyOf().isEmpty()) {
                expiring.add(0, found.backup().number());
            }
            newer += found.damage().isEmpty() ? 1 : 0;
        }
        return new Plan(schedule, expiring);
    }

    /**
     * Replaces the schedule. The first backup to a new place begins at once, and so does the expiry that {@link #plan} names. All voters of the metadata shard must be up.
     *
     * @throws AdminException {@code REFUSED} unless each of them allows the place, and sees the same storage there with the same key;
     *     {@code FEATURE_LEVEL} while the cluster is below feature level 10
     */
    public ScheduleStatus set(BackupSchedule schedule) {
        ScheduleOps.Marker marker = mark(schedule);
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

    /** A full place takes no new marker, and a lower {@code keep} must still be able to make room there. */
    private ScheduleOps.Marker mark(BackupSchedule schedule) {
        ScheduleOps.Marker marker = new ScheduleOps.Marker(UUID.randomUUID(), schedule.place());
        try {
            onMetadata(ScheduleOps.MARK, marker);
            return marker;
        } catch (AdminException e) {
            if (e.kind() != AdminError.REFUSED) {
                throw e;
            }
            return current()
                    .schedule()
                    .filter(present -> present.place().equals(schedule.place()) && present.keep() != schedule.keep())
                    .map(present -> present.wanted().marker())
                    .orElseThrow(() -> e);
        }
    }

    /** Returns nothing if the cluster has no schedule. */
    public Optional<ScheduleStatus> status() {
        return current().status();
    }

    ScheduleOps.Current current() {
        return onMetadata(ScheduleOps.GET, AdminOperation.EMPTY);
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
            if (e.kind() != AdminError.UNKNOWN_OPERATION) {
                throw e;
            }
            throw new AdminException(
                    AdminError.UNSUPPORTED,
                    node + " cannot run a backup schedule; start a BackupScheduler on embedded nodes",
                    e);
        }
    }
}
