package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.client.concurrent.PeriodicWork;
import io.quorate.statemachine.shard.address.FactExchange;
import io.quorate.statemachine.shard.multimaster.MultiMasterReplica;
import io.quorate.statemachine.shard.peer.IdleReading;
import io.quorate.statemachine.shard.write.ShardTime;
import io.quorate.statemachine.store.apply.AppliedState;
import io.quorate.statemachine.store.health.DiskGuard;
import io.quorate.wal.engine.Ticker;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The periodic work for a node's replicas. It runs on the node's timer thread, and must not block. */
final class HostTicks {
    private static final Logger log = LoggerFactory.getLogger(HostTicks.class);

    /** The interval at which logs and applications are checked for progress. */
    private static final long WATCH_MILLIS = 1000;

    /** The space that opening a shard may take on a disk that was full. */
    private static final long REOPEN_BYTES = 16 << 20;

    /** A tick visits every active shard, so ticks are at least this far apart for each: 250 ms with a thousand shards. */
    private static final long TICK_NANOS_PER_SHARD = 250_000;

    /** The most replicas that ask their members for the idle time in one check. */
    private static final int QUESTIONS_PER_WATCH = 200;

    private final HostResources host;
    private final ShardLives lives;
    private final DiskGuard disk;
    private final SoleProcess alone;
    private final FactExchange facts;
    private final HostSpace space;
    private final HostLogs logs;
    private final IdleTimeFile idleTimes;
    private final Runnable checks;
    private long tickDueNanos = System.nanoTime();
    private long addressRevision;
    private boolean wasFull;
    private CompletableFuture<Void> closingStores = CompletableFuture.completedFuture(null);

    /** @param checks the other work of each second */
    HostTicks(
            HostResources host,
            ShardLives lives,
            SoleProcess alone,
            FactExchange facts,
            HostSpace space,
            IdleTimeFile idleTimes,
            Runnable checks) {
        this.host = host;
        this.lives = lives;
        this.disk = host.disk();
        this.alone = alone;
        this.facts = facts;
        this.space = space;
        this.logs = new HostLogs(
                lives.served(),
                disk,
                host.transfers(),
                host.heap(),
                host.executors().workers());
        this.idleTimes = idleTimes;
        this.checks = checks;
    }

    void start(Ticker ticker) {
        ScheduledExecutorService timer = host.executors().scheduler();
        String self = "[" + host.self() + "] ";
        ticker.start(this::tick, failure -> log.error("{}periodic work failed; it is tried again", self, failure));
        PeriodicWork.onSharedInstants(
                timer, self + "the check of the shards' progress", this::watch, () -> WATCH_MILLIS);
    }

    /** Returns true if a replica has deadlines to watch. */
    private boolean tick() {
        long now = System.nanoTime();
        if (now - tickDueNanos < 0) {
            return true;
        }
        List<ServedReplicas.Served> active = lives.served().activity().active();
        tickDueNanos = now + active.size() * TICK_NANOS_PER_SHARD;
        facts.noteAwake();
        disk.look();
        boolean busy = false;
        for (ServedReplicas.Served hosted : active) {
            busy |= hosted.shard().tick(now);
            if (hosted.shard().ranOutOfSpace()) {
                lives.wantReopened(hosted.shard().descriptor().groupId());
            }
            checkpointIfDue(hosted, now);
        }
        for (MultiMasterReplica replica : lives.served().multiMaster()) {
            busy = true; // These replicas do not report their work.
            if (replica.health().ranOutOfSpace()) {
                lives.wantReopened(replica.descriptor().groupId());
            }
            if (replica.tick(now)) {
                space.compactAndCheckpoint(
                        replica, replica.schedule(), replica.upkeep(), replica::bytesSinceCheckpoint);
            }
        }
        if (disk.hasRoom(REOPEN_BYTES) && !alone.isRefused() && lives.beginsReopening(now)) {
            host.executors().background().execute(lives::reopenWanted);
        }
        return busy;
    }

    private void watch() {
        countIdleTime();
        checks.run();
        long revision = host.addresses().revision();
        boolean full = disk.isFull();
        if (revision != addressRevision || full != wasFull) { // Both are part of every replica's status.
            addressRevision = revision;
            wasFull = full;
            lives.served().all().forEach(hosted -> hosted.shard().activity().note());
        }
        long now = System.nanoTime();
        lives.served().activity().check(now).forEach(idle -> checkpointIfDue(idle, now));
        space.release();
        logs.check();
        if (closingStores.isDone()) {
            closingStores = CompletableFuture.runAsync(
                    host.idleStores()::closeUnused, host.executors().background());
        }
    }

    /** Visits the idle replicas too, but does not wake them. */
    private void countIdleTime() {
        Map<UUID, IdleReading> readings = new HashMap<>();
        int questions = 0;
        // Each late check is a gap in the count, after which all replicas would ask again.
        int maxQuestions = host.executors().threads().cpu().isShort() ? 1 : QUESTIONS_PER_WATCH;
        for (ServedReplicas.Served hosted : lives.served().all()) {
            ShardTime time = hosted.shard().time();
            try {
                questions += time.check(questions < maxQuestions) ? 1 : 0;
            } catch (RuntimeException e) {
                log.debug("a replica that is being closed counts no time", e);
            }
            readings.put(hosted.shard().descriptor().groupId(), time.reading());
        }
        if (idleTimes.update(readings) && !disk.isFull()) {
            host.executors().background().execute(idleTimes::write);
        }
    }

    private void checkpointIfDue(ServedReplicas.Served hosted, long nowNanos) {
        AppliedState state = hosted.driver().state();
        boolean upgraded =
                state.needsCheckpointForVersion() && !hosted.driver().health().isParked();
        if (upgraded && hosted.checkpoints().beginsAtOnce(nowNanos)) {
            space.checkpoint(hosted.shard(), hosted.checkpoints());
        } else if (hosted.checkpoints()
                .isDue(
                        state.bytesSinceCheckpoint(),
                        nowNanos,
                        lives.served().all().size(),
                        state.upkeep().dirtyBytes())) {
            space.compactAndCheckpoint(
                    hosted.shard(), hosted.checkpoints(), state.upkeep(), state::bytesSinceCheckpoint);
        }
    }
}
