package io.quorate.failover.backup;

import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.period.Periods;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.resource.BackgroundRead;
import io.quorate.wal.resource.RateLimiter;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the work of the schedule while its node leads the metadata shard, and records its outcomes. The work has a thread of its own,
 * which never touches the metadata replica and can therefore be interrupted. One thread at a time calls {@link #tick}.
 */
final class ScheduleLoop {
    private static final Logger log = LoggerFactory.getLogger(ScheduleLoop.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final Duration MAX_BETWEEN_CHECKS = Duration.ofMinutes(10);
    /** The pause after a check is this many times as long as the check, so that a large place is listed less often. */
    private static final int CHECK_SPACING = 100;

    private static final Duration READ_BURST = Duration.ofSeconds(4);

    /** The work on one schedule, since it was set or this node was elected. */
    private record Duty(StoredSchedule schedule, WatchedStore store, ScheduleWorker worker) {}

    private record Job(
            Duty duty,
            Thread thread,
            CompletableFuture<ScheduleWorker.Outcome> outcome,
            long startedNanos,
            boolean backsUp) {
        /** A cancelled job has no outcome, so the schedule stays due. */
        void cancel() {
            if (outcome.cancel(false)) {
                thread.interrupt();
            }
        }
    }

    private final ModuleContext node;
    private final Periods periods;
    private final NodePlaces places;
    private final ScheduleCopies copies;
    private final InheritedSchedules inherited;
    private final Consumer<List<KeptBackup>> listener;
    /** Cancelled jobs that have not ended, by place. One that hangs holds up only its own place. */
    private final Map<String, Job> cancelled = new ConcurrentHashMap<>();

    private volatile ScheduleState known = ScheduleState.NONE;
    private volatile boolean leads;
    private volatile List<KeptBackup> backups = List.of();
    private volatile Optional<Job> running = Optional.empty();
    private volatile boolean closed;
    private Optional<Duty> duty = Optional.empty();
    private volatile Optional<Position> knownAt = Optional.empty();
    private volatile long checkDueNanos;
    private final RateLimiter reads = new RateLimiter(READ_BURST, System.nanoTime() - READ_BURST.toNanos());

    private record Position(Generation generation, long lsn, boolean leads) {}

    /** @param listener hears each change of {@link #backups} */
    ScheduleLoop(
            ModuleContext node,
            NodePlaces places,
            ScheduleCopies copies,
            InheritedSchedules inherited,
            Consumer<List<KeptBackup>> listener) {
        this.inherited = inherited;
        this.listener = listener;
        this.node = node;
        this.periods = node.shards().periods();
        this.places = places;
        this.copies = copies;
    }

    Optional<ScheduleStatus> status() {
        return known.schedule().filter(any -> leads).map(schedule -> schedule.status(System.currentTimeMillis()));
    }

    List<KeptBackup> backups() {
        return backups;
    }

    /** The other members of the metadata report an overdue backup too, in case the leader runs no scheduler. */
    List<ClusterFinding> findings() {
        boolean leadsNow = node.ledMetadata().isPresent();
        ScheduleState state = leadsNow ? present() : known;
        long nowMillis = System.currentTimeMillis();
        if (!leadsNow) {
            return state.schedule().flatMap(schedule -> ScheduleFindings.overdue(schedule, nowMillis)).stream()
                    .toList();
        }
        Optional<String> hanging = running.or(() -> state.schedule().map(schedule -> cancelled.get(schedule.place())))
                .filter(job -> job.duty().store().longestWait().compareTo(periods.backupHang()) > 0)
                .map(job -> "it hangs: a call of node " + node.self().node() + " has had no answer for over "
                        + periods.backupHang().toSeconds() + " s");
        return ScheduleFindings.of(state, hanging, nowMillis);
    }

    /** The last tick may have come before the schedule was set, or before this leader had applied its log. */
    private ScheduleState present() {
        try {
            return node.shards()
                    .find(MetadataShard.ID)
                    .map(MetadataShard::local)
                    .filter(local ->
                            !knownAt.equals(Optional.of(new Position(local.generation(), local.appliedLsn(), true))))
                    .map(ScheduleDocuments::read)
                    .orElseGet(() -> known);
        } catch (AdminException reportedByTheReplica) {
            return known;
        }
    }

    void tick() {
        try {
            Optional<MetadataShard> led = node.ledMetadata();
            led.ifPresent(inherited::takeOver);
            synchronized (inherited) { // A command must not declare a newer schedule in between.
                refresh(led);
                led.ifPresent(metadata -> inherited.declare(known));
            }
            running.ifPresent(job -> follow(job, led));
            cancelled.values().removeIf(job -> !job.thread().isAlive());
            copies.spread(led, known);
            if (running.isEmpty() && duty.filter(this::isDue).isPresent()) {
                // Only a leader that is not deposed can read this.
                ScheduleState state = ScheduleDocuments.read(led.orElseThrow());
                if (state.has(duty.get().schedule().wanted())) {
                    start(duty.get(), state);
                }
            }
        } catch (AdminException e) {
            log.debug(
                    "[{}] the backup schedule waits for the metadata",
                    node.self().node(),
                    e);
        }
    }

    private boolean isDue(Duty present) {
        return !cancelled.containsKey(present.schedule().place())
                && (System.nanoTime() - checkDueNanos >= 0
                        || known.schedule().orElseThrow().isDue(System.currentTimeMillis()));
    }

    /** Reads the local replica, and only after it has changed. */
    private void refresh(Optional<MetadataShard> led) {
        Optional<MetadataShard> local = node.shards().find(MetadataShard.ID).map(MetadataShard::local);
        Optional<Position> now =
                local.map(replica -> new Position(replica.generation(), replica.appliedLsn(), led.isPresent()));
        leads = led.isPresent();
        if (!leads) {
            end();
        }
        if (!now.equals(knownAt)) {
            known = local.map(ScheduleDocuments::read).orElse(ScheduleState.NONE);
            knownAt = now;
        }
        if (duty.filter(present -> !known.has(present.schedule().wanted())).isPresent()) {
            end();
        }
        if (leads && duty.isEmpty()) {
            duty = known.schedule().map(this::dutyFor);
            checkDueNanos = System.nanoTime();
        }
    }

    private Duty dutyFor(StoredSchedule schedule) {
        WatchedStore store = places.watch(schedule.place());
        return new Duty(schedule, store, new ScheduleWorker(node.self().node().value(), store, places.key()));
    }

    private void end() {
        running.ifPresent(job -> {
            job.cancel();
            cancelled.put(job.duty().schedule().place(), job);
        });
        running = Optional.empty();
        duty = Optional.empty();
        show(List.of());
    }

    private void show(List<KeptBackup> found) {
        if (!found.equals(backups)) {
            backups = found;
            listener.accept(found);
        }
    }

    private void follow(Job job, Optional<MetadataShard> led) {
        if (!job.outcome().isDone() || job.outcome().isCancelled()) {
            return;
        }
        ScheduleWorker.Outcome outcome = job.outcome().join();
        outcome.upkeep().ifPresent(found -> show(KeptBackup.of(found.backups())));
        ScheduleDocuments.change(
                led.orElseThrow(),
                state -> state.has(job.duty().schedule().wanted())
                        ? outcome.change().apply(state)
                        : state);
        running = Optional.empty();
        refresh(led);
    }

    private void start(Duty present, ScheduleState state) {
        long nowNanos = System.nanoTime();
        boolean backsUp = state.schedule().orElseThrow().isDue(System.currentTimeMillis());
        BackgroundRead rate = backsUp ? BackgroundRead.NEW_BACKUP : ReadBack.rateFor(backups);
        long readBytes =
                reads.takeBytes(rate.bytesPerSecond(node.threads().cpu().isBusy()), nowNanos);
        CompletableFuture<ScheduleWorker.Outcome> outcome = new CompletableFuture<>();
        Thread thread = node.threads().task(node.self().node() + "-backup", Stop.FINISH, () -> {
            try (ClusterAdmin admin = NodeModules.admin(node, TIMEOUT, log::debug)) {
                outcome.complete(present.worker().work(new OwnCluster(admin), state, readBytes));
            } finally {
                outcome.complete(crashed());
            }
        });
        Job job = new Job(present, thread, outcome, nowNanos, backsUp);
        checkDueNanos = nowNanos + periods.backupCheck().toNanos();
        outcome.thenAccept(done -> checkDueNanos = nextCheckNanos(job, done));
        thread.start();
        running = Optional.of(job);
        if (closed) {
            job.cancel();
        }
    }

    private long nextCheckNanos(Job job, ScheduleWorker.Outcome outcome) {
        long nowNanos = System.nanoTime();
        if (outcome.upkeep().filter(PlaceUpkeep.Outcome::isBehind).isPresent()) {
            return job.startedNanos() + READ_BURST.toNanos();
        }
        boolean isClean = outcome.upkeep()
                .filter(found -> found.report().damaged().isEmpty())
                .isPresent();
        long spacedNanos = job.backsUp() || !isClean ? 0 : CHECK_SPACING * (nowNanos - job.startedNanos());
        return nowNanos
                + Math.max(periods.backupCheck().toNanos(), Math.min(MAX_BETWEEN_CHECKS.toNanos(), spacedNanos));
    }

    private ScheduleWorker.Outcome crashed() {
        long nowMillis = System.currentTimeMillis();
        String why = "the run ended with an error; see the log of node "
                + node.self().node();
        return new ScheduleWorker.Outcome(
                state -> state.withSchedule(stored -> stored.failed(nowMillis, why))
                        .withPlace(place -> place.failing(Optional.of(why), place.unwritable())),
                Optional.empty());
    }

    private final class OwnCluster implements ScheduledRun.Cluster {
        private final ClusterAdmin admin;

        OwnCluster(ClusterAdmin admin) {
            this.admin = admin;
        }

        @Override
        public ClusterId id() {
            return node.cluster();
        }

        @Override
        public long nowMillis() {
            return System.currentTimeMillis();
        }

        @Override
        public boolean isDeposed() {
            return closed || !leads;
        }

        @Override
        public BackupManifest copy(BackupPlace place, CopyReceipts receipts, BackupBase base, BackupReport report)
                throws IOException {
            return new BackupCreation(admin, place, report, true).copy(receipts, UUID.randomUUID(), base);
        }

        @Override
        public ScheduleOps.Permit confirm(ScheduleOps.Confirm seen) {
            return NodeModules.calls(admin).call(node.address(), ScheduleOps.CONFIRM, seen, TIMEOUT);
        }
    }

    void close() {
        closed = true;
        running.ifPresent(Job::cancel);
    }
}
