package io.quorate.failover.backup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.protocol.AdminJson;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.service.AdminException;
import io.quorate.wal.engine.ThreadOwner.Stop;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the runs of the schedule while its node leads the metadata shard, and records their outcomes. A run has a thread of its own,
 * which never touches the metadata replica and can therefore be interrupted. One thread at a time calls {@link #tick}.
 */
final class ScheduleLoop {
    private static final Logger log = LoggerFactory.getLogger(ScheduleLoop.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** @param outcome the change of the schedule's history */
    private record Run(UUID schedule, Thread thread, CompletableFuture<UnaryOperator<StoredSchedule>> outcome) {
        /** A cancelled run has no outcome, so the schedule stays due. */
        void cancel() {
            if (outcome.cancel(false)) {
                thread.interrupt();
            }
        }
    }

    private final ModuleContext node;
    private final NodePlaces places;
    /** Empty unless this node leads the metadata shard. */
    private volatile Optional<StoredSchedule> known = Optional.empty();

    private volatile Optional<Run> running = Optional.empty();
    private volatile boolean closed;
    private long knownLsn = -1;

    ScheduleLoop(ModuleContext node, NodePlaces places) {
        this.node = node;
        this.places = places;
    }

    static Optional<StoredSchedule> parse(Optional<ObjectNode> document) {
        return document.map(json -> AdminJson.read(json, StoredSchedule.class));
    }

    Optional<ScheduleStatus> status() {
        return known.map(schedule -> schedule.status(System.currentTimeMillis()));
    }

    void tick() {
        try {
            Optional<MetadataShard> led = node.ledMetadata();
            refresh(led);
            running.ifPresent(run -> follow(run, led));
            if (running.isEmpty() && known.filter(ScheduleLoop::isDue).isPresent()) {
                // Only a leader that is not deposed can read this.
                parse(led.orElseThrow().get(StoredSchedule.KEY))
                        .filter(ScheduleLoop::isDue)
                        .ifPresent(this::start);
            }
        } catch (AdminException e) {
            log.debug(
                    "[{}] the backup schedule waits for the metadata",
                    node.self().node(),
                    e);
        }
    }

    private static boolean isDue(StoredSchedule schedule) {
        return schedule.isDue(System.currentTimeMillis());
    }

    /** Reads the local replica, and only after it has changed. */
    private void refresh(Optional<MetadataShard> led) {
        long lsn = led.map(MetadataShard::appliedLsn).orElse(-1L);
        if (lsn != knownLsn) {
            known = parse(led.flatMap(leading -> node.shards().find(MetadataShard.ID))
                    .flatMap(replica -> MetadataShard.local(replica).get(StoredSchedule.KEY)));
            knownLsn = lsn;
        }
    }

    private void follow(Run run, Optional<MetadataShard> led) {
        boolean isWanted =
                known.filter(schedule -> schedule.id().equals(run.schedule())).isPresent();
        if (!isWanted) {
            run.cancel();
        }
        if (run.thread().isAlive()) {
            return;
        }
        if (isWanted && !run.outcome().isCancelled()) {
            MetadataShard metadata = led.orElseThrow();
            Optional<ObjectNode> stored = metadata.get(StoredSchedule.KEY);
            parse(stored)
                    .filter(schedule -> schedule.id().equals(run.schedule()))
                    .map(run.outcome().join())
                    .ifPresent(
                            next -> metadata.replace(StoredSchedule.KEY, stored, Optional.of(AdminJson.write(next))));
            refresh(led);
        }
        running = Optional.empty();
    }

    private void start(StoredSchedule schedule) {
        CompletableFuture<UnaryOperator<StoredSchedule>> outcome = new CompletableFuture<>();
        Thread thread = node.threads().task(node.self().node() + "-backup", Stop.FINISH, () -> {
            try {
                outcome.complete(run(schedule));
            } finally {
                outcome.complete(failure("the run ended with an error; see the log of node "
                        + node.self().node()));
            }
        });
        Run run = new Run(schedule.id(), thread, outcome);
        thread.start();
        running = Optional.of(run);
        if (closed) {
            run.cancel();
        }
    }

    private UnaryOperator<StoredSchedule> run(StoredSchedule schedule) {
        try (ClusterAdmin admin = NodeModules.admin(node, TIMEOUT, log::debug)) {
            BackupResult result = ScheduledRun.run(admin, places, schedule);
            BackupInfo backup = result.backup();
            log.info("[{}] backup {} is written to {}", node.self().node(), backup.number(), schedule.place());
            result.warnings()
                    .forEach(text -> log.warn("[{}] backup {}: {}", node.self().node(), backup.number(), text));
            return stored -> stored.succeeded(
                    backup.number(), backup.started().toEpochMilli(), backup.isComplete(), result.warnings());
        } catch (IOException e) {
            return logged(BackupException.describe(e));
        } catch (AdminException | BackupException e) {
            return logged(e.getMessage());
        }
    }

    private UnaryOperator<StoredSchedule> logged(String why) {
        log.warn("[{}] the scheduled backup did not finish: {}", node.self().node(), why);
        return failure(why);
    }

    private static UnaryOperator<StoredSchedule> failure(String why) {
        long nowMillis = System.currentTimeMillis();
        return stored -> stored.failed(nowMillis, why);
    }

    void close() {
        closed = true;
        running.ifPresent(Run::cancel);
    }
}
