package io.quorate.failover.backup;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.EMPTY;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.failover.backup.ScheduleOps.Current;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.protocol.AdminJson;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.concurrent.PeriodicWork;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.node.ops.NodeModule;
import io.quorate.statemachine.service.AdminException;
import io.quorate.wal.log.VersionSupport;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.function.UnaryOperator;

/** Serves the {@link ScheduleOps} and {@link PlaceOps}, drives the {@link ScheduleLoop} from the node's timer, and reports an overdue backup. */
final class ScheduleModule implements NodeModule {
    private static final long TICK_MILLIS = 500;
    private static final int MAX_CONFLICTS = 5;

    private final BackupSettings settings;
    private volatile Optional<ScheduleLoop> loop = Optional.empty();
    private Optional<Future<?>> ticks = Optional.empty();

    ScheduleModule(BackupSettings settings) {
        this.settings = settings;
    }

    Optional<ScheduleStatus> status() {
        return loop.flatMap(ScheduleLoop::status);
    }

    @Override
    public void start(ModuleContext node) {
        NodePlaces places = new NodePlaces(node.self().node(), settings);
        node.offer(NodePlaces.class, places);
        PlaceService.serve(node, places);
        node.serve(ScheduleOps.MARK, marker -> {
            checkLevel(node.requireLedMetadata());
            places.mark(marker, node.cluster());
            return EMPTY;
        });
        node.serve(ScheduleOps.CHECK, marker -> {
            places.open(marker, new BackupReport(BackupListener.NONE));
            return EMPTY;
        });
        node.serve(ScheduleOps.SET, wanted -> set(node.requireLedMetadata(), places, wanted));
        node.serve(ScheduleOps.REMOVE, request -> {
            change(node.requireLedMetadata(), old -> Optional.empty());
            return EMPTY;
        });
        node.serve(
                ScheduleOps.GET,
                request -> new Current(
                        ScheduleLoop.parse(node.requireLedMetadata().get(StoredSchedule.KEY)),
                        System.currentTimeMillis()));
        node.addFindingsToStatus(() -> status().filter(ScheduleStatus::overdue).map(ScheduleModule::finding).stream()
                .toList());
        ScheduleLoop started = new ScheduleLoop(node, places);
        loop = Optional.of(started);
        ticks = Optional.of(PeriodicWork.handOff(
                node.shards().executors().scheduler(),
                node.shards().executors().workers(),
                "the backup schedule",
                started::tick,
                TICK_MILLIS));
    }

    /** A metadata leader of an earlier release would silently make no backups. */
    private static void checkLevel(MetadataShard metadata) {
        int level = metadata.featureLevel();
        if (level < VersionSupport.OWNERSHIP) {
            throw new AdminException(
                    "FEATURE_LEVEL",
                    "a backup schedule needs feature level " + VersionSupport.OWNERSHIP
                            + ", which release 0.3 lacks, and the cluster is at " + level
                            + "; upgrade all nodes, then run 'quorate shards upgrade meta'");
        }
    }

    private static Current set(MetadataShard metadata, NodePlaces places, ScheduleOps.Wanted wanted) {
        checkLevel(metadata);
        BackupSchedule schedule;
        try {
            schedule =
                    new BackupSchedule(wanted.marker().place(), Duration.ofMillis(wanted.everyMillis()), wanted.keep());
        } catch (IllegalArgumentException e) {
            throw new AdminException("INVALID", e.getMessage(), e);
        }
        places.open(wanted.marker(), new BackupReport(BackupListener.NONE));
        long nowMillis = System.currentTimeMillis();
        return new Current(
                change(
                        metadata,
                        old -> Optional.of(
                                StoredSchedule.replacing(old, wanted.marker().id(), schedule, nowMillis))),
                nowMillis);
    }

    /** The end of a run may change the document at the same time. */
    private static Optional<StoredSchedule> change(
            MetadataShard metadata, UnaryOperator<Optional<StoredSchedule>> how) {
        for (int attempt = 1; ; attempt++) {
            Optional<ObjectNode> stored = metadata.get(StoredSchedule.KEY);
            Optional<StoredSchedule> next = how.apply(ScheduleLoop.parse(stored));
            try {
                if (stored.isPresent() || next.isPresent()) {
                    metadata.replace(StoredSchedule.KEY, stored, next.map(AdminJson::write));
                }
                return next;
            } catch (AdminException e) {
                if (!e.error().equals("CONFLICT") || attempt == MAX_CONFLICTS) {
                    throw e;
                }
            }
        }
    }

    private static ClusterFinding finding(ScheduleStatus status) {
        String since = status.lastComplete()
                .map(time -> "since " + time.truncatedTo(ChronoUnit.SECONDS))
                .orElse("yet");
        return new ClusterFinding(
                ClusterFinding.Code.BACKUP_OVERDUE,
                "",
                "",
                "the schedule has made no complete backup to "
                        + status.schedule().place() + " " + since
                        + (status.problems().isEmpty()
                                ? ""
                                : ": " + status.problems().get(0)));
    }

    @Override
    public void stop() {
        ticks.ifPresent(periodic -> periodic.cancel(false));
        loop.ifPresent(ScheduleLoop::close);
        loop = Optional.empty();
    }
}
